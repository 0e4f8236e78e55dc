package io.tidemark.server.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.store.ConditionWaiter;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Headless Chromium. Controls one page with the Chrome DevTools Protocol. Used by one thread. */
final class HeadlessBrowser implements AutoCloseable {
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");
    private static final String LISTENING = "DevTools listening on ";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** The browser itself acts on these keys only if the event has their number. */
    private static final Map<String, Integer> KEY_CODES = Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowDown", 40);

    private final Process process;
    private final WebSocket socket;
    private final Responses answers;
    private final AtomicInteger lastId = new AtomicInteger();
    private Optional<String> session = Optional.empty();
    private Optional<String> tab = Optional.empty();
    private Optional<String> context = Optional.empty();

    /** Receives DevTools messages, and matches responses to requests by id. */
    private static final class Responses implements WebSocket.Listener {
        private final Map<Integer, CompletableFuture<JsonNode>> waiting = new ConcurrentHashMap<>();
        private final BlockingQueue<String> exceptions = new LinkedBlockingQueue<>();
        private final StringBuilder message = new StringBuilder();

        CompletableFuture<JsonNode> to(int id) {
            return waiting.computeIfAbsent(id, _ -> new CompletableFuture<>());
        }

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
                JsonNode json = read(message.toString());
                message.setLength(0);
                if (json.has("id")) {
                    to(json.path("id").intValue()).complete(json);
                } else if (json.path("method").asText().equals("Runtime.exceptionThrown")) {
                    exceptions.add(json.at("/params/exceptionDetails").toString());
                }
            }
            from.request(1);
            return CompletableFuture.completedStage(null);
        }

        private static JsonNode read(String text) {
            try {
                return MAPPER.readTree(text);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private HeadlessBrowser(Process process, URI url) {
        this.process = process;
        this.answers = new Responses();
        this.socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(url, answers)
                .join();
    }

    /** Finds the browser's executable: first in the environment variable CHROMIUM, then on the PATH. */
    static Optional<Path> find() {
        Stream<Path> chosen = Optional.ofNullable(System.getenv("CHROMIUM")).map(Path::of).stream();
        Stream<Path> onPath = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .flatMap(directory -> NAMES.stream().map(name -> Path.of(directory, name)));
        return Stream.concat(chosen, onPath).filter(Files::isExecutable).findFirst();
    }

    /** Starts the browser with an empty profile in {@code directory}. */
    static HeadlessBrowser start(Path program, Path directory, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                // Chromium would render its own controls for each new window, which takes a second of CPU time.
                "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,"
                        + "WebUIReloadButton,PreloadTopChromeWebUI,SpareRendererForSitePerProcess",
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory,
                "about:blank"));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        process.getOutputStream().close();
        BufferedReader errors =
                new BufferedReader(new InputStreamReader(process.getErrorStream(), StandardCharsets.UTF_8));
        for (String line = errors.readLine(); line != null; line = errors.readLine()) {
            if (line.startsWith(LISTENING)) {
                Thread reader = new Thread(() -> errors.lines().forEach(_ -> {}), "browser-errors");
                reader.setDaemon(true);
                reader.start();
                return new HeadlessBrowser(process, URI.create(line.substring(LISTENING.length())));
            }
        }
        throw new IOException(program + " did not start");
    }

    private JsonNode call(String method, Map<String, ?> parameters) {
        int id = lastId.incrementAndGet();
        ObjectNode message = MAPPER.createObjectNode().put("id", id).put("method", method);
        message.set("params", MAPPER.valueToTree(parameters));
        session.ifPresent(current -> message.put("sessionId", current));
        socket.sendText(message.toString(), true).join();
        JsonNode answer = answers.to(id)
                .orTimeout(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (answer.has("error")) {
            throw new AssertionError(method + ": " + answer.path("error"));
        }
        return answer.path("result");
    }

    /** Lets the next tabs begin without the logins that the browser remembers. */
    void forgetLogins() {
        closeTab();
        context.ifPresent(id -> call("Target.disposeBrowserContext", Map.of("browserContextId", id)));
        context = Optional.of(call("Target.createBrowserContext", Map.of())
                .path("browserContextId")
                .textValue());
    }

    void closeTab() {
        session = Optional.empty();
        tab.ifPresent(id -> call("Target.closeTarget", Map.of("targetId", id)));
        tab = Optional.empty();
    }

    /** Opens a URL in a new tab with this size, in place of the last one. */
    void open(URI url, int width, int height) {
        open(url, width, height, "UTC");
    }

    void open(URI url, int width, int height, String zone) {
        closeTab();
        Map<String, String> blank = new HashMap<>(Map.of("url", "about:blank"));
        context.ifPresent(id -> blank.put("browserContextId", id));
        String target = call("Target.createTarget", blank).path("targetId").textValue();
        tab = Optional.of(target);
        session = Optional.of(call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .path("sessionId")
                .textValue());
        resize(width, height);
        call("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
        call("Emulation.setLocaleOverride", Map.of("locale", "en-GB"));
        call("Runtime.enable", Map.of());
        call("Page.navigate", Map.of("url", url.toString()));
        await("document.body?.dataset.ready");
    }

    void reload() {
        run("delete document.body.dataset.ready");
        call("Page.reload", Map.of());
        ConditionWaiter.holds("the page is loaded again", () -> {
            try {
                return run("Boolean(document.body?.dataset.ready)").booleanValue();
            } catch (AssertionError _) {
                return false; // the old page has ended during the call
            }
        });
    }

    void resize(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    }

    void saveDownloadsIn(Path directory) {
        call("Page.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    void setDark(boolean isDark) {
        List<Map<String, String>> features =
                List.of(Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light"));
        call("Emulation.setEmulatedMedia", Map.of("features", features));
    }

    /** Returns the uncaught JavaScript errors since the last call, so that an error fails only one test. */
    List<String> exceptions() {
        List<String> taken = new ArrayList<>();
        answers.exceptions.drainTo(taken);
        return taken;
    }

    /** Evaluates JavaScript in the page, and returns the result. Waits if it is a promise. */
    JsonNode run(String script) {
        JsonNode answer =
                call("Runtime.evaluate", Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
        if (answer.has("exceptionDetails")) {
            throw new AssertionError(script + ": " + answer.path("exceptionDetails"));
        }
        return answer.at("/result/value");
    }

    /** Waits until a JavaScript expression is true. The page checks it every 20 ms. */
    void await(String condition) {
        var _ = run("new Promise((resolve) => { const look = () => ((" + condition
                + ") ? resolve() : setTimeout(look, 20)); look(); })");
    }

    /** Returns the visible text of an element. */
    String text(String selector) {
        return run("document.querySelector(`" + selector + "`)?.innerText ?? ''")
                .textValue();
    }

    /** Presses a key, such as Enter or ArrowRight. */
    void press(String key) {
        Map<String, ?> event = Map.of(
                "type",
                "keyDown",
                "key",
                key,
                "code",
                key,
                "windowsVirtualKeyCode",
                KEY_CODES.getOrDefault(key, 0),
                "text",
                key.equals("Enter") ? "\r" : key.matches("\\d") ? key : "");
        call("Input.dispatchKeyEvent", event);
        call("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "code", key));
    }

    /** Types text into the element that has the focus. */
    void type(String text) {
        call("Input.insertText", Map.of("text", text));
    }

    /** Clicks into the middle of an element. The pointer stays there. */
    void click(String selector) {
        pointAt("document.querySelector(`" + selector + "`)", "mousePressed", "mouseReleased");
    }

    /** Sends events of the mouse to the middle of the element that a JavaScript expression returns. */
    void pointAt(String element, String... events) {
        pointAt(element, 1, events);
    }

    /** @param clicks 2 for the second click of a double click */
    void pointAt(String element, int clicks, String... events) {
        JsonNode at = run("(() => { const e = " + element + "; e.scrollIntoView({block: 'center'});"
                + " const b = e.getClientRects()[0]; return {x: b.x + b.width / 2, y: b.y + b.height / 2}; })()");
        for (String type : events) {
            call(
                    "Input.dispatchMouseEvent",
                    Map.of(
                            "type",
                            type,
                            "x",
                            at.path("x").doubleValue(),
                            "y",
                            at.path("y").doubleValue(),
                            "button",
                            "left",
                            "clickCount",
                            clicks));
        }
    }

    /** Drags across an element, between two shares of its width. A phone's window uses a finger, others the mouse. */
    void drag(String selector, double from, double to) {
        JsonNode box = run("(e => { e.scrollIntoView({block: 'center'}); return e.getBoundingClientRect().toJSON(); })"
                + "(document.querySelector(`" + selector + "`))");
        boolean isPhone = run("innerWidth < 600").booleanValue();
        double y = box.path("y").doubleValue() + box.path("height").doubleValue() / 2;
        List<String> types = isPhone
                ? List.of("touchStart", "touchMove", "touchEnd")
                : List.of("mousePressed", "mouseMoved", "mouseReleased");
        for (String type : types) {
            double share = type.equals(types.getFirst()) ? from : to;
            double x = box.path("x").doubleValue() + share * box.path("width").doubleValue();
            if (isPhone) {
                call("Input.dispatchTouchEvent", Map.of("type", type, "touchPoints", List.of(Map.of("x", x, "y", y))));
            } else {
                call("Input.dispatchMouseEvent", Map.of("type", type, "x", x, "y", y, "button", "left"));
            }
        }
    }

    /** Saves a screenshot of the visible part of the page. */
    void takePicture(Path png) throws IOException {
        JsonNode picture = call("Page.captureScreenshot", Map.of("format", "png"));
        Files.write(png, Base64.getDecoder().decode(picture.path("data").textValue()));
    }

    @Override
    public void close() {
        socket.abort();
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        try {
            if (!process.waitFor(ConditionWaiter.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            // Kill the child processes too. While they write to the profile directory, the test cannot delete it.
            children.forEach(ProcessHandle::destroyForcibly);
            children.forEach(child -> child.onExit().join());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
