package kontiki.orchestrator.compose.run;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.stream.RemoteCommand;
import kontiki.orchestrator.compose.load.ComposeException;

/**
 * Copies files to and from a container, with tar on both sides. A container is not trusted: its
 * archive is extracted in a new directory, and no symbolic link in it is followed.
 *
 * @param followLink whether to copy the target of a source that is a symbolic link
 */
public record FileCopier(ServicePod pod, boolean followLink) {
  /** Copies a local path, or for "-" the tar archive on standard input. */
  public void upload(String source, String remote) throws IOException, InterruptedException {
    String target = absolute(remote);
    if (source.equals("-")) {
      pod.run(
          List.of("tar", "-x", "-f", "-", "-C", target), System.in, RemoteCommand::printStandard);
      return;
    }
    Path given = Path.of(source).toAbsolutePath();
    if (!Files.exists(given, NOFOLLOW_LINKS)
        || (source.endsWith("/") && !Files.isDirectory(given))) {
      throw new ComposeException(source + ": no such file or directory");
    }
    String name = given.endsWith("..") ? "." : Objects.toString(given.getFileName(), ".");
    Path path = followLink || source.endsWith("/") || name.equals(".") ? given.toRealPath() : given;
    String packed = name.equals(".") ? "." : Objects.toString(path.getFileName(), ".");
    Process tar =
        tar(
            packed.equals(".") ? path : parent(path),
            "-c",
            "-f",
            "-",
            "--",
            packed.startsWith("@") ? "./" + packed : packed);
    try (InputStream archive = tar.getInputStream()) {
      pod.run(
          ServicePod.script("unpack", List.of(target, name, packed)),
          archive,
          RemoteCommand::printStandard);
      // The container's tar may exit before it has read the padding.
      archive.transferTo(OutputStream.nullOutputStream());
      await(tar);
    } finally {
      tar.destroy();
    }
  }

  /** Copies to a local path, or for "-" writes a tar archive to standard output. */
  public void download(String remote, String target) throws IOException, InterruptedException {
    String source = absolute(remote).replaceFirst("/+$", "");
    int slash = source.lastIndexOf('/');
    boolean contents = source.isEmpty() || source.matches("(?s).*/\\.\\.?");
    String name = contents ? "." : source.substring(slash + 1);
    List<String> pack =
        ServicePod.script(
            "pack",
            List.of(
                contents ? source + "/" : source.substring(0, slash + 1),
                name,
                String.valueOf(followLink || remote.endsWith("/"))));
    if (target.equals("-")) {
      pod.run(pack, null, RemoteCommand::printStandard);
      return;
    }
    Path given = Path.of(target).toAbsolutePath();
    boolean intoDirectory =
        target.endsWith("/") ? Files.isDirectory(given) : Files.isDirectory(given, NOFOLLOW_LINKS);
    // An earlier copy may have put a link here.
    if (!intoDirectory
        && Files.exists(given, NOFOLLOW_LINKS)
        && !Files.isRegularFile(given, NOFOLLOW_LINKS)) {
      throw new ComposeException(
          target
              + " is not a regular file or a directory; to follow a link to a directory, append /");
    }
    Path directory = intoDirectory ? given : parent(given);
    if (!Files.isDirectory(directory)) {
      throw new ComposeException("the directory " + directory + " does not exist");
    }
    Path scratch = Files.createTempDirectory(directory, ".kontiki-cp");
    try {
      // The archive can change the mode of this directory, but not that of its private parent.
      Path root = Files.createDirectory(scratch.resolve("root"));
      Process tar = tar(root, "-x", "-f", "-", "--no-same-owner", "--no-same-permissions");
      try (OutputStream archive = tar.getOutputStream()) {
        pod.run(pack, null, (content, _) -> archive.write(content));
      } finally {
        tar.waitFor();
      }
      await(tar);
      Path copy = contents ? root : onlyEntry(root);
      if (!intoDirectory && target.endsWith("/") && !Files.isDirectory(copy, NOFOLLOW_LINKS)) {
        throw new ComposeException("the directory " + target + " does not exist");
      }
      move(copy, !intoDirectory ? given : contents ? given.toRealPath() : given.resolve(name));
    } finally {
      deleteScratch(scratch);
    }
  }

  private static Path onlyEntry(Path directory) throws IOException {
    List<Path> entries = entries(directory);
    if (entries.size() != 1) {
      throw new ComposeException("the container sent other files than were requested");
    }
    return entries.getFirst();
  }

  /** Moves a file, or merges a directory into another. */
  static void move(Path source, Path target) throws IOException {
    BasicFileAttributes type =
        Files.readAttributes(source, BasicFileAttributes.class, NOFOLLOW_LINKS);
    boolean exists = Files.exists(target, NOFOLLOW_LINKS);
    if (type.isOther()) {
      throw new ComposeException("cannot copy the device or pipe " + target);
    }
    if (exists && type.isDirectory() != Files.isDirectory(target, NOFOLLOW_LINKS)) {
      throw new ComposeException(
          "cannot replace %s with a %s"
              .formatted(target, type.isDirectory() ? "directory" : "file"));
    }
    if (!type.isDirectory()) {
      Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
      return;
    }
    allowChanges(source);
    if (!exists) {
      Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
    }
    for (Path entry : entries(source)) {
      move(entry, target.resolve(source.relativize(entry)));
    }
  }

  private static void deleteScratch(Path path) throws IOException {
    if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
      allowChanges(path);
      for (Path entry : entries(path)) {
        deleteScratch(entry);
      }
    }
    Files.delete(path);
  }

  /** If this fails, so does the change, with a better message. */
  private static void allowChanges(Path directory) {
    var _ = directory.toFile().setWritable(true);
  }

  private static List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }

  /** As in Docker, a path in a container is relative to its root. */
  private static String absolute(String path) {
    return path.startsWith("/") ? path : "/" + path;
  }

  private static Path parent(Path path) {
    return Objects.requireNonNullElse(path.getParent(), path);
  }

  private static Process tar(Path directory, String... arguments) throws IOException {
    ProcessBuilder tar =
        new ProcessBuilder(Stream.concat(Stream.of("tar"), Stream.of(arguments)).toList())
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    tar.environment().remove("TAR_OPTIONS");
    return tar.start();
  }

  private static void await(Process tar) throws InterruptedException {
    if (tar.waitFor() != 0) {
      throw new ComposeException("tar failed on this host; see its output above");
    }
  }
}
