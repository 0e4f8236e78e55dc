package io.tidemark.server.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.tidemark.Nightly;
import io.tidemark.migration.Migration;
import io.tidemark.server.FreePort;
import io.tidemark.server.ServerProcess;
import io.tidemark.server.http.RawHttpClient;
import io.tidemark.store.ConditionWaiter;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;

/**
 * Tests the start script {@code tidemark}. It must find its own directory and Java, and must compile the server if
 * necessary.
 */
class StartScriptIT {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final String JAVA = System.getProperty("java.home");
    private static final List<String> MODULES =
            List.of("storage", "schemas", "api", "lake", "clients/java", "cli", "server");

    /** The classes that the script names to the compiler. */
    private static final List<String> ENTRY_POINTS = List.of(
            "cli/src/main/java/io/tidemark/cli/Main.java",
            "cli/src/main/java/io/tidemark/cli/Rehearsal.java",
            "server/src/main/java/io/tidemark/testing/TidemarkServer.java",
            "clients/java/src/main/java/io/tidemark/client/Tidemark.java");

    /** What a Java does that is asked to list the classes that it loads. */
    private static final String LIST_CLASSES =
            "case $2 in *DumpLoadedClassList*) echo java/lang/Object >\"${2#*=}\"; esac; ";

    private static final String VERSION_OF_CLONE = "9.8.7-SNAPSHOT";

    private static Path builtScript;
    private static Path built;

    @TempDir
    private Path directory;

    private record ScriptResult(int status, String out) {}

    /** Lets the script build a small clone, with the real Maven and the real compiler. */
    @BeforeAll
    static void scriptRunsTheServer(@TempDir Path parent, @TempDir Path elsewhere) throws Exception {
        builtScript = smallClone(parent);
        built = builtScript.resolveSibling("server/target/local");

        ScriptResult ended = run(List.of(builtScript.toString(), "local", "--help"), elsewhere, JAVA);

        assertThat(ended.status()).as(ended.out()).isZero();
        assertThat(ended.out()).contains("getting the libraries", "compiling the server", "usage: tidemark local");

        ScriptResult audit = run(List.of(builtScript.toString(), "audit"), elsewhere, JAVA);

        assertThat(audit)
                .isEqualTo(new ScriptResult(2, "tidemark: not audited: there is no data directory .tidemark\n"));
    }

    @Test
    void startScriptIsValidPosixShell() throws Exception {
        assertThat(run(List.of("sh", "-n", builtScript.toString()), "")).isEqualTo(new ScriptResult(0, ""));
    }

    @Test
    void startScriptWithoutCommandPrintsItsUsage() throws Exception {
        assertThat(run(List.of(builtScript.toString()), JAVA))
                .satisfies(ended -> assertThat(ended.status()).isEqualTo(2))
                .satisfies(ended -> assertThat(ended.out()).startsWith("usage: tidemark COMMAND"));
        assertThat(run(List.of(builtScript.toString(), "--help"), JAVA).status())
                .isZero();
        assertThat(run(List.of(builtScript.toString(), "remote"), JAVA))
                .satisfies(ended -> assertThat(ended.status()).isEqualTo(2))
                .satisfies(ended -> assertThat(ended.out()).startsWith("tidemark: unknown command remote\nSee "));
    }

    @Test
    void startScriptWorksThroughSymbolicLinksAndFromAnyDirectory() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), builtScript);
        Path second = Files.createSymbolicLink(directory.resolve("second link"), Path.of("link"));
        Path java = java("17.0.1", "echo \"in $(pwd -P)\"; for word; do echo \"[$word]\"; done");

        ScriptResult ended = run(List.of(second.toString(), "local", "--data", "my data"), java.toString());

        assertThat(ended.status()).as(ended.out()).isZero();
        assertThat(link).isSymbolicLink();
        assertThat(ended.out().lines())
                .startsWith("in " + directory.toRealPath())
                .endsWith("[io.tidemark.cli.Main]", "[local]", "[--data]", "[my data]")
                .contains("[" + built.toRealPath() + "/server.jar:" + built.toRealPath() + "/lib/*]");
    }

    @ParameterizedTest
    @CsvSource({"1024, server, 768", "2048, server, 1024", "2048, local, 1024", "2048, audit, 768"})
    void serverGetsHalfOfASmallMachineButNeverLessThanACommand(long machineMb, String command, int heapMb)
            throws Exception {
        executable(directory.resolve("sysctl"), "echo " + (machineMb << 20));
        Path java = java("17.0.1", "echo \"$@\"");
        String path = "PATH=" + directory + ":" + System.getenv("PATH");

        assertThat(run(List.of("env", path, fakeArchive().toString(), command), java.toString())
                        .out())
                .contains("-Xmx" + heapMb + "m ");
    }

    private Path fakeArchive() throws IOException {
        Path home = Files.createDirectories(directory.resolve("archive/lib")).getParent();
        return Files.copy(builtScript, home.resolve("tidemark"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    @Test
    void startScriptReportsOldOrMissingJava() throws Exception {
        Path old = java("16.0.2", "exit 9");
        Path ancient = java("1.8.0_402", "exit 9");

        assertThat(run(List.of(builtScript.toString(), "local"), old.toString()))
                .isEqualTo(
                        new ScriptResult(1, "tidemark: " + old + "/bin/java is Java 16: Java 17 or later is needed\n"));
        assertThat(run(List.of(builtScript.toString(), "local"), ancient.toString()))
                .isEqualTo(new ScriptResult(
                        1, "tidemark: " + ancient + "/bin/java is Java 1: Java 17 or later is needed\n"));
        assertThat(run(List.of(builtScript.toString(), "local"), directory + "/none"))
                .isEqualTo(new ScriptResult(
                        1, "tidemark: JAVA_HOME is " + directory + "/none, but there is no bin/java in it\n"));
    }

    @Test
    void nextStartRecompilesIfSourceChangedDuringTheBuild() throws Exception {
        Path script = fakeClone(directory);
        String editing = java("17.0.1", compiler("sleep 1; touch storage/src/main/java/Source.java; sleep 1"))
                .toString();
        String idle = java("17.0.1", compiler("true")).toString();

        assertThat(run(List.of(script.toString(), "local"), editing).out())
                .contains("getting the libraries", "compiling the server")
                .endsWith("served, with the time of the build\n");
        assertThat(run(List.of(script.toString(), "local"), idle).out())
                .doesNotContain("getting the libraries")
                .contains("compiling the server", "served");
        assertThat(run(List.of(script.toString(), "local"), idle).out()).isEqualTo("served\n");
    }

    @Test
    void secondCommandWaitsForTheBuildOfTheFirstAndUsesIt() throws Exception {
        Path script = fakeClone(directory);
        Path java = java("17.0.1", compiler("until [ -f finish ]; do sleep 0.1; done"));
        try {
            Path first = startInBackground(script, java, "compiling the server");
            Path second = startInBackground(script, java, "waiting for the build of another command");

            Files.createFile(script.resolveSibling("finish"));

            awaitText(first, "served");
            awaitText(second, "served");
            assertThat(second).content().doesNotContain("getting the libraries", "compiling");
        } finally {
            Files.writeString(script.resolveSibling("finish"), "");
        }
    }

    @Test
    void buildThatWasKilledDoesNotBlockTheNext() throws Exception {
        Path script = fakeClone(directory);
        String killing = java("17.0.1", compiler("kill -9 $PPID")).toString();
        String idle = java("17.0.1", compiler("true")).toString();

        assertThat(run(List.of(script.toString(), "local"), killing).status()).isEqualTo(1);
        assertThat(run(List.of(script.toString(), "local"), idle).out())
                .contains("compiling the server", "served")
                .doesNotContain("waiting");
    }

    @Test
    @Nightly
    void commandLoadsItsClassesFromAnArchiveAndIgnoresADamagedOne() throws Exception {
        List<String> command = List.of(
                "env",
                "TIDEMARK_JAVA_OPTIONS=-Xlog:class+load:file=classes",
                builtScript.toString(),
                "topics",
                "--help");

        ScriptResult first = run(command, JAVA);

        assertThat(first.out()).startsWith("usage: tidemark topics");
        // Java's default archive lacks this class. Java 17 leaves out the jars of this clone, whose path has a space.
        assertThat(directory.resolve("classes")).content().contains("java.sql.Time source: shared objects file");

        File[] archives = built.toFile().listFiles((folder, name) -> name.contains(".jsa"));
        assertThat(archives).hasSize(1);
        Files.delete(archives[0].toPath());
        Files.writeString(archives[0].toPath(), "damaged".repeat(1_000));
        assertThat(run(command, JAVA)).isEqualTo(first);
    }

    @Test
    void javaThatCannotWriteAnArchiveIsAskedOnlyOnce() throws Exception {
        List<String> command = List.of(fakeClone(directory).toString(), "topics");
        String java = java(
                        "17.0.1",
                        LIST_CLASSES + "case \"$*\" in *Archive*) echo asked >>asked; exit 1; esac; "
                                + compiler("true"))
                .toString();

        assertThat(run(command, java).out()).contains("served");
        assertThat(run(command, java)).isEqualTo(new ScriptResult(0, "served\n"));
        assertThat(directory.resolve("asked")).hasContent("asked");
    }

    @Test
    void classArchiveIsReplacedAfterAnUpgradeAndAfterAnAttemptThatWasKilled() throws Exception {
        Path script = fakeClone(directory);
        Path lib = Files.createDirectory(script.resolveSibling("lib"));
        Path jar = Files.createFile(lib.resolve("server.jar"));
        List<String> command = List.of(script.toString(), "topics");
        String java = java(
                        "17.0.1", LIST_CLASSES + "[ $1 != -Xshare:dump ] || echo written | tee -a asked >\"${3#*=}\"")
                .toString();
        run(command, java);
        run(command, java);
        assertThat(directory.resolve("asked")).content().hasLineCount(1);

        // Unpacked files have the time of their release, which is before that of the archive.
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        run(command, java);
        assertThat(directory.resolve("asked")).content().hasLineCount(2);
        File[] archives = lib.toFile().listFiles((folder, name) -> name.contains(".jsa"));
        assertThat(archives).hasSize(1);

        Files.setLastModifiedTime(Files.writeString(archives[0].toPath(), ""), FileTime.fromMillis(0));
        run(command, java);
        assertThat(archives[0]).hasContent("written");
    }

    @Test
    void versionIsThatOfThePom() throws Exception {
        assertThat(run(List.of(builtScript.toString(), "--version"), JAVA))
                .isEqualTo(new ScriptResult(
                        0, "tidemark " + VERSION_OF_CLONE + "\nnewest layout " + Migration.NEWEST_LAYOUT + "\n"));
    }

    @Test
    void serverStartsFromReleaseArchiveWithoutABuildAndWithTheSameLibraries() throws Exception {
        String kafkaPort = Integer.toString(FreePort.find());
        try (ServerProcess server = ServerProcess.startFromArchive(
                directory,
                "--in-memory",
                "--port",
                "0",
                "--kafka-port",
                kafkaPort,
                "--host",
                "0.0.0.0",
                "--advertise",
                "localhost:" + kafkaPort)) {
            RawHttpClient http = new RawHttpClient(server.url());
            assertThat(http.send("GET / HTTP/1.0\r\n\r\n").text()).contains("<title>Tidemark</title>");
            assertThat(http.send("GET /v3/clusters/local/topics HTTP/1.0\r\n\r\n")
                            .status())
                    .hasValue(200);
            assertThat(http.send("GET /metrics HTTP/1.0\r\n\r\n").text())
                    .contains("\ntidemark_build_info{version=\"" + versionInPom() + "\"} 1\n");
            assertThat(http.send("GET /v3/clusters/local/servers HTTP/1.0\r\n\r\n")
                            .text())
                    .contains("\"version\":\"" + versionInPom() + "\"");
            // On a busy machine, Vert.x also warns of a slow thread.
            assertThat(server.errors().lines().filter(line -> !line.contains("BlockedThreadChecker")))
                    .singleElement()
                    .asString()
                    .contains("there are no logins");
        }
        assertThat(librariesIn(directory))
                .as("the libraries of the archive, compared with those of the script")
                .containsExactlyInAnyOrder(librariesIn(built));
    }

    @Test
    void startScriptFailsIfOnlyAJreIsInstalled() throws Exception {
        Path script = fakeClone(directory);

        ScriptResult ended = run(
                List.of(script.toString(), "local"),
                java("17.0.1", "echo java.base@17").toString());

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.out()).endsWith("is a JRE without a compiler: install a JDK 17 or later\n");
    }

    @Test
    void startScriptPrintsMavenErrorsIfDownloadFails() throws Exception {
        Path script = fakeClone(directory);
        executable(script.resolveSibling("mvnw"), "echo 'no route to host'; exit 1");

        ScriptResult ended =
                run(List.of(script.toString(), "local"), java("17.0.1", "true").toString());

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.out())
                .endsWith("no route to host\ntidemark: Maven cannot get the libraries; its messages are above\n");
    }

    /** Starts the script, and waits until it prints the text. Returns the file with its output. */
    private Path startInBackground(Path script, Path javaHome, String text) throws Exception {
        Path out = Files.createTempFile(directory, "script", ".out");
        ProcessBuilder builder = new ProcessBuilder(script.toString(), "local");
        builder.environment().put("JAVA_HOME", javaHome.toString());
        builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
        awaitText(out, text);
        return out;
    }

    private static void awaitText(Path file, String text) throws Exception {
        ConditionWaiter.holds(text, () -> contentOf(file.toFile()).contains(text));
    }

    private static String[] librariesIn(Path home) {
        return home.resolve("lib").toFile().list((folder, name) -> !name.startsWith("tidemark-"));
    }

    /**
     * Creates a clone with the real POMs, but only the sources of the entry points. Its Maven adds the jars of this build
     * to the libraries, so the other classes need not be compiled again. Returns its start script.
     */
    private static Path smallClone(Path parent) throws Exception {
        Path script = fakeClone(parent);
        List<String> files = new ArrayList<>(ENTRY_POINTS);
        MODULES.forEach(module -> files.add(module + "/pom.xml"));
        for (String file : files) {
            Files.createDirectories(script.resolveSibling(file).getParent());
            Files.copy(PROJECT.resolve(file), script.resolveSibling(file), StandardCopyOption.REPLACE_EXISTING);
        }
        // With a version of its own, the clone cannot print the one in these jars by mistake.
        Path pom = PROJECT.resolve("pom.xml");
        String version = versionInPom();
        Files.writeString(
                script.resolveSibling("pom.xml"),
                Files.readString(pom).replace("<revision>" + version, "<revision>" + VERSION_OF_CLONE));
        executable(script.resolveSibling("mvnw"), """
            '%1$s/mvnw' "$@"
            for module in %2$s; do
                cp '%1$s'/$module/target/tidemark-*-%3$s.jar server/target/local/lib.new
            done\
            """.formatted(PROJECT, String.join(" ", MODULES), version));
        return script;
    }

    private static String versionInPom() throws XPathExpressionException {
        InputSource pom = new InputSource(PROJECT.resolve("pom.xml").toUri().toString());
        return XPathFactory.newInstance().newXPath().evaluate("//*[local-name()='revision']", pom);
    }

    /** Creates a clone without sources, whose Maven does nothing. Returns its start script. */
    private static Path fakeClone(Path parent) throws IOException {
        Path root = Files.createDirectory(parent.resolve("my clone"));
        for (String module : MODULES) {
            Files.createDirectories(root.resolve(module).resolve("src/main/java"));
            Files.createFile(root.resolve(module).resolve("pom.xml"));
        }
        Files.createDirectories(root.resolve("server/src/main/resources"));
        Files.createFile(root.resolve("pom.xml"));
        Path script =
                Files.copy(PROJECT.resolve("tidemark"), root.resolve("tidemark"), StandardCopyOption.COPY_ATTRIBUTES);
        executable(root.resolve("mvnw"), "echo BUILD SUCCESS");
        return script;
    }

    /** Returns shell code for a fake {@code java}. When asked to compile, it runs {@code commands} instead. */
    private static String compiler(String commands) {
        return """
            case "$*" in
                --list-modules) echo jdk.compiler@17 ;;
                *jdk.compiler*) %s ;;
                *jdk.jartool*) touch server/target/local/server.jar.new ;;
                *"-Dtidemark.buildSeconds=0 "*) echo served ;;
                *-Dtidemark.buildSeconds=[1-9]*) echo served, with the time of the build ;;
            esac\
            """.formatted(commands);
    }

    private static void executable(Path file, String commands) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /**
     * Creates a fake JDK, and returns its JAVA_HOME. {@code java -fullversion} prints {@code version}. Any other
     * {@code java} command runs the shell code {@code otherwise}.
     */
    private Path java(String version, String otherwise) throws IOException {
        Path home = Files.createTempDirectory(directory.toRealPath(), "java");
        Path java = Files.createDirectory(home.resolve("bin")).resolve("java");
        executable(java, """
            if [ "$*" = -fullversion ]; then
                echo 'openjdk full version "%s+9"' >&2
            else
                %s
            fi
            """.formatted(version, otherwise));
        return home;
    }

    private ScriptResult run(List<String> command, String javaHome) throws IOException, InterruptedException {
        return run(command, directory, javaHome);
    }

    private static ScriptResult run(List<String> command, Path directory, String javaHome)
            throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", javaHome);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ScriptResult(process.waitFor(), out);
    }
}
