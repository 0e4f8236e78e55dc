package io.tidemark.server.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.tidemark.Nightly;
import io.tidemark.ops.migration.Migration;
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
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;

/**
 * Tests the start script {@code tidemark}. It must find its own directory and Java, and must build the jars if
 * necessary.
 */
class StartScriptIT {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final String JAVA = System.getProperty("java.home");
    private static final List<String> MODULES =
            List.of("storage", "schemas", "wire", "api", "lake", "clients/java", "cli", "server");

    /** What a Java does that is asked to list the classes that it loads. */
    private static final String LIST_CLASSES =
            "for word; do case $word in *DumpLoadedClassList*) echo java/lang/Object >\"${word#*=}\"; esac; done; ";

    /** What a Java does that has a compiler, and that is asked to run the server. */
    private static final String JDK = """
            case "$*" in
                --list-modules) echo jdk.compiler@25 ;;
                *"-Dtidemark.buildSeconds=0 "*) echo served ;;
                *-Dtidemark.buildSeconds=[1-9]*) echo served, with the time of the build ;;
            esac\
            """;

    private static final String BUILDING = "building with Maven";

    /** The script in the unpacked archive of this build. */
    private static Path builtScript;

    @TempDir
    private Path directory;

    private record ScriptResult(int status, String out) {}

    @BeforeAll
    static void unpackTheArchive(@TempDir Path folder) throws Exception {
        builtScript = ServerProcess.unpackArchive(folder);
    }

    @Test
    void commandRunsInTheDirectoryOfTheCaller() throws Exception {
        assertThat(run(List.of(builtScript.toString(), "audit"), JAVA))
                .isEqualTo(new ScriptResult(2, "tidemark: not audited: there is no data directory .tidemark\n"));
    }

    /** Cron sets no locale, and the last one is not installed. The shell writes the umlaut, whatever our locale is. */
    @ParameterizedTest
    @ValueSource(strings = {"", "LC_ALL=C", "LANG=POSIX", "LANG=xx_XX.UTF-8"})
    void argumentIsReadAsUtf8IfTheLocaleIsAscii(String variable) throws Exception {
        String line = """
            env -i PATH="$PATH" JAVA_HOME="$JAVA_HOME" $1 "$0" audit --data "$(printf 'K\\303\\266ln')"
            """;

        assertThat(run(List.of("sh", "-c", line, builtScript.toString(), variable), JAVA))
                .isEqualTo(new ScriptResult(2, "tidemark: not audited: there is no data directory Köln\n"));
    }

    @Test
    void mavenBuildsACloneWithTheLibrariesOfTheArchiveAndAgainAfterEachChange() throws Exception {
        Path script = smallClone(directory);
        List<String> command = List.of(script.toString(), "local");

        writeMain(script, "System.out.println(\"first\");");
        assertThat(run(command, JAVA).out())
                .containsSubsequence("building with Maven", "/10] Tidemark storage\n", "/10] Tidemark commands\n")
                .endsWith(" s\nfirst\n");
        assertThat(run(command, JAVA)).isEqualTo(new ScriptResult(0, "first\n"));
        assertThat(librariesIn(script.resolveSibling("server/target/local")))
                .isNotEmpty()
                .containsExactlyInAnyOrder(librariesIn(builtScript.getParent()));

        writeMain(script, "mistake");
        ScriptResult failed = run(command, JAVA);
        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.out()).contains("Main.java:[1,", "the build failed").doesNotContain("first\n");

        writeMain(script, "System.out.println(\"second\");");
        assertThat(run(command, JAVA).out()).endsWith(" s\nsecond\n");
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
        Path java = java("25.0.1", "echo \"in $(pwd -P)\"; for word; do echo \"[$word]\"; done");

        ScriptResult ended = run(List.of(second.toString(), "local", "--data", "my data"), java.toString());

        assertThat(ended.status()).as(ended.out()).isZero();
        assertThat(link).isSymbolicLink();
        assertThat(ended.out().lines())
                .startsWith("in " + directory.toRealPath())
                .endsWith("[io.tidemark.cli.Main]", "[local]", "[--data]", "[my data]")
                .contains("[" + builtScript.toRealPath().resolveSibling("lib") + "/*]");
    }

    /** MaxRAM takes the place of the memory that Java finds in the machine or container. */
    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAM=1g, server, 512",
        "-XX:MaxRAM=3g, local, 1536",
        "-XX:MaxRAM=16g, local, 2048",
        "-XX:MaxRAM=16g, local --in-memory, 4608",
        "-XX:MaxRAM=16g, audit, 768",
        "-Xmx3g, server, 3072"
    })
    void serverGetsHalfOfTheMachineUpToALimit(String option, String words, long heapMb) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env", "TIDEMARK_JAVA_OPTIONS=" + option + " -XX:+PrintFlagsFinal -version", builtScript.toString()));
        command.addAll(List.of(words.split(" ")));

        assertThat(run(command, JAVA).out()).containsPattern(" MaxHeapSize += " + (heapMb << 20) + " ");
    }

    @Test
    void startScriptReportsOldOrMissingJava() throws Exception {
        Path old = java("24.0.2", "exit 9");
        Path ancient = java("1.8.0_402", "exit 9");

        assertThat(run(List.of(builtScript.toString(), "local"), old.toString()))
                .isEqualTo(new ScriptResult(
                        1, "tidemark: " + old + "/bin/java is Java 24: Java 25 or later is required\n"));
        assertThat(run(List.of(builtScript.toString(), "local"), ancient.toString()))
                .isEqualTo(new ScriptResult(
                        1, "tidemark: " + ancient + "/bin/java is Java 1: Java 25 or later is required\n"));
        assertThat(run(List.of(builtScript.toString(), "local"), directory + "/none"))
                .isEqualTo(new ScriptResult(
                        1, "tidemark: JAVA_HOME is " + directory + "/none, but there is no bin/java in it\n"));
    }

    @Test
    void nextStartRecompilesIfSourceChangedDuringTheBuild() throws Exception {
        Path script = fakeClone(directory);
        List<String> command = List.of(script.toString(), "local");
        String java = java("25.0.1", JDK).toString();

        fakeMaven(script, "sleep 1; touch storage/src/main/java/Source.java; sleep 1");
        assertThat(run(command, java).out()).contains(BUILDING).endsWith("served, with the time of the build\n");
        fakeMaven(script, "true");
        assertThat(run(command, java).out()).contains(BUILDING, "served");
        assertThat(run(command, java).out()).isEqualTo("served\n");
    }

    @Test
    void secondCommandWaitsForTheBuildOfTheFirstAndUsesIt() throws Exception {
        Path script = fakeClone(directory);
        Path java = java("25.0.1", JDK);
        fakeMaven(script, "until [ -f finish ]; do sleep 0.1; done");
        try {
            Path first = startInBackground(script, java, BUILDING);
            Path second = startInBackground(script, java, "waiting for another command to finish building");

            Files.createFile(script.resolveSibling("finish"));

            awaitText(first, "served");
            awaitText(second, "served");
            assertThat(second).content().doesNotContain(BUILDING);
        } finally {
            Files.writeString(script.resolveSibling("finish"), "");
        }
    }

    @Test
    void buildThatWasKilledDoesNotBlockTheNext() throws Exception {
        Path script = fakeClone(directory);
        List<String> command = List.of(script.toString(), "local");
        String java = java("25.0.1", JDK).toString();

        fakeMaven(script, "kill -9 $PPID; exit");
        assertThat(run(command, java).status()).isEqualTo(1);
        fakeMaven(script, "true");
        assertThat(run(command, java).out()).contains(BUILDING, "served").doesNotContain("waiting");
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

        // Other tests leave the archives of other commands for Java.
        Stream.of(serverArchives()).forEach(File::delete);

        ScriptResult first = run(command, JAVA);

        assertThat(first.out()).startsWith("usage: tidemark topics");
        // Java's default archive lacks this class.
        assertThat(directory.resolve("classes")).content().contains("java.sql.Time source: shared objects file");

        File[] archives =
                builtScript.resolveSibling("lib").toFile().listFiles((_, name) -> name.matches(".*-commands-.*jsa"));
        assertThat(archives).hasSize(1);
        Files.delete(archives[0].toPath());
        Files.writeString(archives[0].toPath(), "damaged".repeat(1_000));
        assertThat(run(command, JAVA)).isEqualTo(first);
    }

    @Test
    @Nightly
    void serverLoadsItsClassesFromAnArchiveAndIgnoresOneThatIsDamagedOrCutOff() throws Exception {
        // The server ends at this mistake, but only after Java has mapped the archive.
        List<String> command = List.of(
                "env",
                "TIDEMARK_JAVA_OPTIONS=-Xlog:class+load:file=classes",
                builtScript.toString(),
                "local",
                "--port=x");
        String fromArchive = "io.tidemark.cli.LocalCommand source: shared objects file";

        // Other tests leave the archives of other commands for Java.
        Stream.of(serverArchives()).forEach(File::delete);

        ScriptResult first = run(command, JAVA);

        assertThat(first.out()).startsWith("tidemark: --port");
        assertThat(directory.resolve("classes")).content().contains(fromArchive);
        File[] archives = serverArchives();
        assertThat(archives).hasSize(1);
        byte[] bytes = Files.readAllBytes(archives[0].toPath());
        Arrays.fill(bytes, bytes.length / 4, bytes.length / 2, (byte) 7);
        Files.delete(archives[0].toPath());
        Files.write(archives[0].toPath(), bytes);

        assertThat(run(command, JAVA)).isEqualTo(first);
        assertThat(directory.resolve("classes")).content().doesNotContain(fromArchive);

        Files.write(archives[0].toPath(), Arrays.copyOf(bytes, bytes.length / 8));
        assertThat(run(command, JAVA)).isEqualTo(first);
    }

    private static File[] serverArchives() {
        return Objects.requireNonNull(builtScript
                .resolveSibling("lib")
                .toFile()
                .listFiles((_, name) -> name.contains("-server-") && name.endsWith(".jsa")));
    }

    @Test
    void javaThatCannotWriteAnArchiveIsAskedOnlyOnce() throws Exception {
        List<String> command = List.of(fakeClone(directory).toString(), "topics");
        String java = java(
                        "25.0.1", LIST_CLASSES + "case \"$*\" in *Archive*) echo asked >>asked; exit 1; esac; " + JDK)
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
                        "25.0.1",
                        LIST_CLASSES + "case \"$*\" in *-Xshare:dump*) for word; do case $word in *SharedArchiveFile*)"
                                + " echo written | tee -a asked >\"${word#*=}\"; esac; done; esac")
                .toString();
        run(command, java);
        run(command, java);
        assertThat(directory.resolve("asked")).content().hasLineCount(1);

        // Unpacked files have the time of their release, which is before that of the archive.
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        run(command, java);
        assertThat(directory.resolve("asked")).content().hasLineCount(2);
        File[] archives = lib.toFile().listFiles((_, name) -> name.endsWith(".jsa"));
        assertThat(archives).hasSize(1);

        Files.setLastModifiedTime(Files.writeString(archives[0].toPath(), ""), FileTime.fromMillis(0));
        run(command, java);
        assertThat(archives[0]).hasContent("written");
    }

    @Test
    void versionIsThatOfThePom() throws Exception {
        assertThat(run(List.of(builtScript.toString(), "--version"), JAVA))
                .isEqualTo(new ScriptResult(
                        0, "tidemark " + versionInPom() + "\nnewest layout " + Migration.NEWEST_LAYOUT + "\n"));
    }

    @Test
    void serverStartsFromReleaseArchiveWithoutABuild() throws Exception {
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
                "--no-logins",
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
                    .isEmpty();
        }
    }

    @Test
    void startScriptFailsIfOnlyAJreIsInstalled() throws Exception {
        Path script = fakeClone(directory);

        ScriptResult ended = run(
                List.of(script.toString(), "local"),
                java("25.0.1", "echo java.base@25").toString());

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.out()).endsWith("is a JRE without a compiler: install a JDK 25 or later\n");
    }

    @Test
    void startScriptPrintsMavenErrorsIfDownloadFails() throws Exception {
        Path script = fakeClone(directory);
        executable(script.resolveSibling("mvnw"), "echo 'no route to host'; exit 1");

        ScriptResult ended =
                run(List.of(script.toString(), "local"), java("25.0.1", JDK).toString());

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.out()).contains("no route to host\ntidemark: the build failed");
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
        return home.resolve("lib").toFile().list((_, name) -> !name.startsWith("tidemark-"));
    }

    /** Creates a clone with the real POMs and the real Maven, but without sources. Returns its start script. */
    private static Path smallClone(Path parent) throws IOException {
        Path script = fakeClone(parent);
        List<String> files =
                new ArrayList<>(List.of("pom.xml", "mvnw", ".mvn/jvm.config", ".mvn/wrapper/maven-wrapper.properties"));
        Stream.concat(MODULES.stream(), Stream.of("cli/local", "functions", "testing", "benchmarks"))
                .forEach(module -> files.add(module + "/pom.xml"));
        for (String file : files) {
            Files.createDirectories(script.resolveSibling(file).getParent());
            Files.copy(
                    PROJECT.resolve(file),
                    script.resolveSibling(file),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        return script;
    }

    private static void writeMain(Path script, String statement) throws IOException {
        Path folder = Files.createDirectories(script.resolveSibling("cli/src/main/java/io/tidemark/cli"));
        Files.writeString(
                folder.resolve("Main.java"),
                "package io.tidemark.cli; public class Main { public static void main(String[] words) { %s } }"
                        .formatted(statement));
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
        Files.createFile(Files.createDirectory(root.resolve("cli/local")).resolve("pom.xml"));
        Files.createFile(root.resolve("pom.xml"));
        Path script =
                Files.copy(PROJECT.resolve("tidemark"), root.resolve("tidemark"), StandardCopyOption.COPY_ATTRIBUTES);
        fakeMaven(script, "true");
        return script;
    }

    /** Gives a clone a Maven that runs {@code commands}, and then reports a success. */
    private static void fakeMaven(Path script, String commands) throws IOException {
        executable(script.resolveSibling("mvnw"), commands + "; mkdir server/target/local/lib.new; echo BUILD SUCCESS");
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
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", javaHome);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new ScriptResult(process.waitFor(), out);
    }
}
