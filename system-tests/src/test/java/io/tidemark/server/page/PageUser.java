package io.tidemark.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Uses the page as a person does: finds controls by their labels, and waits for what it expects to see. */
record PageUser(HeadlessBrowser browser) {
    /** An open dialog covers the rest of the page. */
    private static final String VISIBLE =
            "[...(document.querySelector('dialog[open]') ?? document).querySelectorAll(`%s`)].filter(e => e.checkVisibility())";

    /** Returns the texts whose contrast is below that of WCAG's level AA. */
    private static final String FAINT_TEXTS = """
        (() => {
          const light = (color) => color.match(/[\\d.]+/g).slice(0, 3).map((value) => ((value / 255 + .055) / 1.055) ** 2.4)
            .reduce((sum, value, i) => sum + value * [.2126, .7152, .0722][i], .05);
          const behind = (e) => [getComputedStyle(e).backgroundColor].find((color) => color.startsWith('rgb(')) ?? behind(e.parentElement);
          return [...document.querySelectorAll('body :not(option)')]
            .filter((e) => e.checkVisibility() && e.firstChild?.data?.trim())
            .filter((e) => Math.abs(Math.log(light(getComputedStyle(e).color) / light(behind(e)))) < Math.log(4.5))
            .map((e) => e.textContent);
        })()""";

    /** Clicks the first control whose text or label for screen readers begins like this. */
    void click(String label) {
        browser.pointAt(control(label), "mouseMoved", "mousePressed", "mouseReleased");
    }

    /** Clicks a control, and waits until the view has been drawn anew. The old view may have the same text. */
    void clickForNewView(String label) {
        browser.run("void (window.oldTitle = document.querySelector('main h1'))");
        click(label);
        browser.await("!oldTitle.isConnected");
    }

    /** Sends the second click of a double click. */
    void clickAgain(String label) {
        browser.pointAt(control(label), 2, "mousePressed", "mouseReleased");
    }

    void hover(String label) {
        browser.pointAt(control(label), "mouseMoved");
    }

    /** Clicks the button of a dialog, and waits until the dialog has closed. */
    void confirm(String label) {
        click(label);
        ConditionWaiter.until(() -> browser.text("dialog"), String::isEmpty);
    }

    /** Types over the text of a field. */
    void fill(String label, String text) {
        browser.run("(e => { e.focus(); e.select(); })(" + field(label) + ")");
        browser.type(text);
    }

    /** Sets a field whose picker the browser draws outside the page. */
    void choose(String label, String value) {
        browser.run("(e => { e.value = " + TextNode.valueOf(value)
                + "; e.dispatchEvent(new Event('input', {bubbles: true})); })(" + field(label) + ")");
    }

    /** Presses the tab key until a control has the focus. */
    void tabTo(String label) {
        String hasFocus = "document.activeElement === " + control(label);
        ConditionWaiter.holds(label + " has the focus", () -> {
            browser.press("Tab");
            return browser.run(hasFocus).booleanValue();
        });
    }

    String focused() {
        return browser.run("document.activeElement.textContent").textValue();
    }

    /** Waits until an element has a text, and returns its whole text with single spaces. */
    String sees(String selector, String text) {
        return ConditionWaiter.until(
                () -> browser.text(selector).replaceAll("\\s+", " "), shown -> shown.contains(text));
    }

    List<String> texts(String selector) {
        return browser.run(VISIBLE.formatted(selector) + ".map(e => e.textContent.trim())")
                .valueStream()
                .map(JsonNode::textValue)
                .toList();
    }

    /** Returns whether the middle of an element is in the window, and nothing covers it. */
    boolean isOnScreen(String selector) {
        return browser.run("(e => (b => e.contains(document.elementFromPoint(b.x + b.width / 2, b.y + b.height / 2)))"
                        + "(e.getBoundingClientRect()))(document.querySelector(`" + selector + "`))")
                .booleanValue();
    }

    /** Returns the buttons that can be pressed now. */
    List<String> buttons() {
        return texts("button:enabled:not([role=tab], .bars *)");
    }

    /**
     * Checks that the view is readable and fits, in both themes on a laptop and on a phone. Saves pictures of it in the
     * directory that the property {@code tidemark.pictures} names.
     */
    void looksAt(String view) throws IOException {
        for (int width : List.of(1366, 375)) {
            browser.resize(width, 860);
            for (String theme : List.of("dark", "light")) {
                String name = view + "-" + width + "-" + theme;
                browser.setDark(theme.equals("dark"));
                String pictures = System.getProperty("tidemark.pictures");
                if (pictures != null) {
                    browser.takePicture(
                            Files.createDirectories(Path.of(pictures)).resolve(name + ".png"));
                }
                assertThat(browser.run(FAINT_TEXTS)).as("faint in %s", name).isEmpty();
                assertThat(
                                browser.run(
                                        "[...document.querySelectorAll('body, .card')].filter(e => e.scrollWidth > e.clientWidth).map(e => e.innerText)"))
                        .as("too wide in %s", name)
                        .isEmpty();
            }
        }
        browser.resize(1366, 860);
    }

    private String field(String label) {
        return "(e => e.control ?? e)(" + control(label) + ")";
    }

    /** Waits for a control, and returns the JavaScript that finds it. */
    private String control(String label) {
        String found = VISIBLE.formatted("a, button:enabled, summary, label, input")
                + ".find(e => (e.ariaLabel ?? e.textContent).startsWith(" + TextNode.valueOf(label) + "))";
        ConditionWaiter.holds(
                "the page has " + label,
                () -> browser.run("Boolean(" + found + ")").booleanValue());
        return found;
    }
}
