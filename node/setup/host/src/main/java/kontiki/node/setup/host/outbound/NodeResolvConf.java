package kontiki.node.setup.host.outbound;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.setup.spec.ClusterSpec;

/** Generates the resolv.conf of the nodes of {@code up}, which cluster DNS and pods use. */
public final class NodeResolvConf {
  static final Path HOST_FILE = Path.of("/etc/resolv.conf");

  private NodeResolvConf() {}

  /** Writes the file if it has changed. A user's file in the data directory takes precedence. */
  public static void write(ClusterSpec spec) throws IOException {
    Path userFile = spec.layout().userResolvConf();
    String text = Files.exists(userFile) ? read(userFile) : text(spec, read(HOST_FILE));
    Path file = spec.layout().nodeResolvConf();
    if (!Files.exists(file) || !read(file).equals(text)) {
      Files.createDirectories(spec.layout().run());
      ClusterSpec.writeAtomically(file, text);
    }
  }

  /** Returns the host's search domains and options, with its DNS forwarder as the name server. */
  static String text(ClusterSpec spec, String host) {
    Stream<String> server =
        spec.outbound() ? Stream.of("nameserver " + spec.network().address()) : Stream.empty();
    Stream<String> rest =
        host.lines()
            .map(String::strip)
            .filter(line -> line.matches("(search|domain|options)\\s.*"));
    return Stream.concat(server, rest).map(line -> line + "\n").collect(Collectors.joining());
  }

  private static String read(Path file) throws IOException {
    return Files.exists(file)
        ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\ufeff", "")
        : "";
  }
}
