package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import kontiki.node.host.Main;

/**
 * A real shell on a pseudo-terminal, with the completion script loaded. Its {@code kontiki} passes
 * the arguments to this JVM, because starting one for each Tab would take minutes in all.
 */
final class InteractiveShell implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 120_000;

  private static final String PROGRAM =
      """
      #!/bin/bash
      exec 3<>/dev/tcp/127.0.0.1/%d
      { printf '%%s\\0' "$@"; echo; } >&3
      cat <&3
      """;

  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final Process process;

  /** Starts bash, zsh or fish, with the directory as its home and working directory. */
  InteractiveShell(String shell, Path directory) throws IOException {
    server.setSoTimeout(TIMEOUT_MILLIS);
    Path bin = Files.createDirectories(directory.resolve("bin"));
    Files.setPosixFilePermissions(
        Files.writeString(bin.resolve("kontiki"), PROGRAM.formatted(server.getLocalPort())),
        PosixFilePermissions.fromString("rwx------"));
    // Without this directory, fish starts to generate completions from all man pages.
    Files.createDirectories(directory.resolve(".local/share/fish/generated_completions"));
    String command =
        Map.of("bash", "bash --norc -i", "zsh", "zsh -f -i", "fish", "fish -i").get(shell);
    ProcessBuilder builder =
        new ProcessBuilder("script", "-qfec", command, "/dev/null")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(shell + ".log").toFile());
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of("HOME", directory.toString(), "PATH", bin + ":/usr/bin:/bin", "TERM", "dumb"));
    process = builder.start();
    Files.writeString(bin.resolve("script"), run("completion", shell));
    assertThat(type("source bin/script; kontiki loaded")).containsExactly("loaded");
  }

  /** Runs Kontiki in this JVM, and returns all that it prints. */
  static String run(String... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(Main.run(out, out, arguments)).as(text::toString).isZero();
    return text.toString();
  }

  /** Types the keys and Enter, and returns the arguments that the shell passes to kontiki. */
  List<String> type(String keys) throws IOException {
    process.getOutputStream().write((keys + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
    while (true) {
      try (Socket socket = server.accept()) {
        var request = new StringBuilder();
        while (request.indexOf("\0\n") < 0) {
          int next = socket.getInputStream().read();
          assertThat(next).isNotNegative();
          request.append((char) next);
        }
        String[] arguments = request.substring(0, request.length() - 2).split("\0", -1);
        if (!arguments[0].equals("__complete")) {
          return List.of(arguments);
        }
        socket.getOutputStream().write(run(arguments).getBytes(UTF_8));
      }
    }
  }

  @Override
  public void close() throws IOException {
    List<ProcessHandle> children = process.descendants().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    server.close();
  }
}
