package kontiki.node.setup.host.system;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.base.files.DurableFiles;

/** The host on which this process runs. Stateless. */
public final class LocalHost implements Host {
  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedIOException {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting");
    }
  }

  @Override
  public Command.Result run(Command command) throws IOException {
    return MonitoredProcess.run(command);
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public boolean isDirectory(Path path) {
    return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public Optional<byte[]> read(Path file) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(file));
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  @Override
  public void write(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    DurableFiles.writeShared(file, content, DurableFiles.OWNER_ONLY);
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    return DirectoryTrees.list(directory);
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    Files.createDirectories(directory.resolveSibling(""));
    Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  @Override
  public void move(Path source, Path target) throws IOException {
    if (exists(target)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(target.resolveSibling(""));
  }

  @Override
  public void delete(Path path) throws IOException {
    DirectoryTrees.delete(path);
  }

  @Override
  public FileTrees trees() {
    return new LocalFileTrees(this);
  }
}
