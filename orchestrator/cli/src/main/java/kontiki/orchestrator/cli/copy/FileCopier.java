package kontiki.orchestrator.cli.copy;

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
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.stream.RemoteCommand;

/**
 * Copies files to and from a container, with tar on both sides. A container is not trusted: its
 * archive is extracted in a new directory, and no symbolic link in it is followed. A path in the
 * container starts with "/" or "./".
 *
 * @param followLink whether to copy the target of a source that is a symbolic link
 */
public record FileCopier(ContainerShell container, boolean followLink) {
  /** Copies a local path, or for "-" the tar archive on standard input. */
  public void upload(String source, String target, boolean keepTimes)
      throws IOException, InterruptedException {
    if (source.equals("-")) {
      container.run(
          List.of("tar", "-x", "-f", "-", "-C", target), System.in, RemoteCommand::printStandard);
      return;
    }
    Path given = Path.of(source).toAbsolutePath();
    if (!Files.exists(given, NOFOLLOW_LINKS)
        || (source.endsWith("/") && !Files.isDirectory(given))) {
      throw new IOException(source + ": no such file or directory");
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
      container.run(
          ContainerShell.script(
              FileCopier.class, "unpack", List.of(target, name, packed, keepTimes ? "" : "-m")),
          archive,
          RemoteCommand::printStandard);
      // The container's tar may exit before it has read the padding.
      archive.transferTo(OutputStream.nullOutputStream());
      await(tar);
    } finally {
      tar.destroy();
    }
  }

  /** A path in the container. With the name ".", it stands for the contents of the directory. */
  private record Source(String directory, String name, boolean isResolved) {
    static Source of(String remote, boolean followLink) {
      String path = remote.replaceFirst("/+$", "");
      int slash = path.lastIndexOf('/');
      boolean resolved = followLink || remote.endsWith("/");
      return slash < 0 || path.matches("(?s).*/\\.\\.?")
          ? new Source(path + "/", ".", resolved)
          : new Source(path.substring(0, slash + 1), path.substring(slash + 1), resolved);
    }

    boolean isContents() {
      return name.equals(".");
    }

    List<String> packCommand() {
      return ContainerShell.script(
          FileCopier.class, "pack", List.of(directory, name, String.valueOf(isResolved)));
    }
  }

  /** Takes the extracted file or directory out of its temporary directory. */
  private interface Destination {
    void accept(Path copy) throws IOException;
  }

  /** Copies as Docker does to a local path, or for "-" writes a tar archive to standard output. */
  public void download(String remote, String target) throws IOException, InterruptedException {
    Source source = Source.of(remote, followLink);
    if (target.equals("-")) {
      container.run(source.packCommand(), null, RemoteCommand::printStandard);
      return;
    }
    Path given = Path.of(target).toAbsolutePath();
    boolean intoDirectory =
        target.endsWith("/") ? Files.isDirectory(given) : Files.isDirectory(given, NOFOLLOW_LINKS);
    // An earlier copy may have put a link here.
    if (!intoDirectory
        && Files.exists(given, NOFOLLOW_LINKS)
        && !Files.isRegularFile(given, NOFOLLOW_LINKS)) {
      throw new IOException(
          target
              + " is not a regular file or a directory; to follow a link to a directory, append /");
    }
    Path directory = intoDirectory ? given : parent(given);
    if (!Files.isDirectory(directory)) {
      throw new IOException("the directory " + directory + " does not exist");
    }
    extract(
        source,
        directory,
        copy -> {
          if (!intoDirectory && target.endsWith("/") && !Files.isDirectory(copy, NOFOLLOW_LINKS)) {
            throw new IOException("the directory " + target + " does not exist");
          }
          move(
              copy,
              !intoDirectory
                  ? given
                  : source.isContents() ? given.toRealPath() : given.resolve(source.name()));
        });
  }

  /**
   * Copies as kubectl does: a directory is merged into the target, missing parents are created, and
   * symbolic links are left out.
   *
   * @param skipped receives the local path of each link
   */
  public void downloadWithoutLinks(String remote, Path target, Consumer<Path> skipped)
      throws IOException, InterruptedException {
    Source source = Source.of(remote, followLink);
    Path given = Files.exists(target) ? target.toRealPath() : target.toAbsolutePath();
    boolean isDirectory = Files.isDirectory(given);
    if (!isDirectory && Files.exists(given, NOFOLLOW_LINKS) && !Files.isRegularFile(given)) {
      throw new IOException(target + " is not a regular file or a directory");
    }
    extract(
        source,
        isDirectory ? given : Files.createDirectories(parent(given)),
        copy -> {
          Path result =
              isDirectory && !Files.isDirectory(copy, NOFOLLOW_LINKS)
                  ? given.resolve(source.name())
                  : given;
          List<Path> links;
          try (Stream<Path> paths = Files.walk(copy)) {
            links = paths.filter(Files::isSymbolicLink).toList();
          }
          for (Path link : links) {
            allowChanges(parent(link));
            Files.delete(link);
            skipped.accept(result.resolve(copy.relativize(link)));
          }
          if (Files.exists(copy, NOFOLLOW_LINKS)) {
            move(copy, result);
          }
        });
  }

  private void extract(Source source, Path directory, Destination destination)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory(directory, ".kontiki-cp");
    try {
      // The archive can change the mode of this directory, but not that of its private parent.
      Path root = Files.createDirectory(scratch.resolve("root"));
      Process tar = tar(root, "-x", "-f", "-", "--no-same-owner", "--no-same-permissions");
      try (OutputStream archive = tar.getOutputStream()) {
        try {
          container.run(source.packCommand(), null, (content, _) -> archive.write(content));
        } catch (IOException | RuntimeException e) {
          // Otherwise tar would print that its input is not an archive, before the real error.
          var _ = tar.toHandle().destroy();
          throw e;
        }
      } finally {
        tar.waitFor();
      }
      await(tar);
      destination.accept(source.isContents() ? root : onlyEntry(root));
    } finally {
      deleteScratch(scratch);
    }
  }

  private static Path onlyEntry(Path directory) throws IOException {
    List<Path> entries = entries(directory);
    if (entries.size() != 1) {
      throw new IOException("the container sent other files than were requested");
    }
    return entries.getFirst();
  }

  /** Moves a file, or merges a directory into another. */
  static void move(Path source, Path target) throws IOException {
    BasicFileAttributes type =
        Files.readAttributes(source, BasicFileAttributes.class, NOFOLLOW_LINKS);
    boolean exists = Files.exists(target, NOFOLLOW_LINKS);
    if (type.isOther()) {
      throw new IOException("cannot copy the device or pipe " + target);
    }
    if (exists && type.isDirectory() != Files.isDirectory(target, NOFOLLOW_LINKS)) {
      throw new IOException(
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

  private static void await(Process tar) throws IOException, InterruptedException {
    if (tar.waitFor() != 0) {
      throw new IOException("tar failed on this host; see its output above");
    }
  }
}
