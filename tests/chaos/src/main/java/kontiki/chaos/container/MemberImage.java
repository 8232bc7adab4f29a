package kontiki.chaos.container;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.testcontainers.images.builder.ImageFromDockerfile;

/**
 * The image and mounts of a member's container: an empty image plus read-only bind mounts of the
 * host's programs. A member therefore runs the same binary with or without a container, and nothing
 * is copied.
 */
final class MemberImage {
  /** The localhost prefix keeps any attempted pull on this host. */
  private static final String NAME = "localhost/kontiki-chaos";

  private static final List<String> SYSTEM_DIRECTORIES =
      List.of("/bin", "/etc", "/lib", "/lib32", "/lib64", "/opt", "/sbin", "/usr");

  private MemberImage() {}

  /** Builds the empty image and returns its name. */
  static String build() {
    return new ImageFromDockerfile(NAME, false)
        .withDockerfileFromBuilder(file -> file.from("scratch").label("kontiki", "chaos").build())
        .get();
  }

  /**
   * Returns the bind mounts that a program needs.
   *
   * @param program an absolute path; its directory is mounted read-only
   * @param data mounted read-write
   */
  static List<Bind> binds(Path program, Path data) throws IOException {
    var directories = new ArrayList<Path>();
    SYSTEM_DIRECTORIES.stream().map(Path::of).filter(Files::exists).forEach(directories::add);
    Path java = Path.of(System.getProperty("java.home"));
    Stream.of(java, program.getParent(), program.toRealPath().getParent())
        .filter(more -> directories.stream().noneMatch(more::startsWith))
        .distinct()
        .toList()
        .forEach(directories::add);
    var binds = new ArrayList<Bind>();
    directories.forEach(directory -> binds.add(bind(directory, AccessMode.ro)));
    binds.add(bind(data, AccessMode.rw));
    return binds;
  }

  private static Bind bind(Path directory, AccessMode mode) {
    return new Bind(directory.toString(), new Volume(directory.toString()), mode);
  }
}
