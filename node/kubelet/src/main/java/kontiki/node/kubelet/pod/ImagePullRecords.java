package kontiki.node.kubelet.pod;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.kubelet.image.ImageNames;
import kontiki.node.kubelet.settings.ImageVerificationPolicy;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Records with which credentials each image was pulled, so that a pod cannot use another tenant's
 * private image just because it is on the node. A pull is recorded before it starts, so that a
 * crash cannot make its image look preloaded. Thread-safe.
 */
final class ImagePullRecords {
  private static final String ANONYMOUS = "anonymous";
  private static final String INTENT = "pulling-";
  private static final String RECORD = "pulled-";

  /** Beyond this, an image's oldest grants are dropped, and their pods pull again. */
  private static final int MAX_GRANTS = 512;

  private final Path directory;
  private final CriRuntime runtime;
  private final ImageVerificationPolicy policy;
  private final Lock lock = new ReentrantLock();

  /** The files of the pulls that this process is running. */
  private final Set<Path> running = ConcurrentHashMap.newKeySet();

  ImagePullRecords(Path directory, CriRuntime runtime, ImageVerificationPolicy policy) {
    this.directory = directory;
    this.runtime = runtime;
    this.policy = policy;
  }

  /** Returns whether the pod may use an image that is on the node, under this name. */
  boolean allows(String uid, String name, Image image, Supplier<List<AuthConfig>> credentials)
      throws IOException {
    String repository = ImageNames.repository(name);
    // A loaded tag stays preloaded even if a tenant pulls the same content from elsewhere.
    boolean imported =
        ImagePullManager.isImported(name, image)
            && ImagePullManager.hasTag(name, image)
            && !cameFrom(running, image, repository);
    // A pull writes its record before it deletes its intent, so the intents are read first.
    if (ImageArchive.isBuiltInRepository(repository)
        || policy.exempts(
            repository,
            imported
                || (!cameFrom(DirectoryListing.of(directory, INTENT + "*"), image, "")
                    && Files.notExists(file(image))))) {
      return true;
    }
    List<String> grants = grants(image);
    if (grants.contains(grant(name, ANONYMOUS)) || grants.contains(grant(name, uid))) {
      return true;
    }
    boolean known =
        !grants.isEmpty()
            && credentials.get().stream()
                .anyMatch(one -> grants.contains(grant(name, identity(one))));
    if (known) {
      // The pod's containers can then restart after the credentials have been rotated.
      add(image, List.of(grant(name, uid)));
    }
    return known;
  }

  /** Records that a pull starts, and returns what to pass to {@link #finish}. */
  Path begin(String name) throws IOException {
    Files.createDirectories(directory);
    cleanUp();
    Path intent = directory.resolve(INTENT + UUID.randomUUID());
    byte[] content =
        (name + "\n" + find(name).map(Image::getId).orElse("none"))
            .getBytes(StandardCharsets.UTF_8);
    running.add(intent);
    DurableFiles.write(intent, content, DurableFiles.OWNER_ONLY);
    return intent;
  }

  /** Records that the registry accepted these credentials of a pod. */
  void accept(String uid, String name, AuthConfig accepted) throws IOException {
    Optional<Image> image = find(name);
    if (image.isPresent()) {
      add(
          image.get(),
          identity(accepted).equals(ANONYMOUS)
              ? List.of(grant(name, ANONYMOUS))
              : List.of(grant(name, identity(accepted)), grant(name, uid)));
    }
  }

  /**
   * The intent of a failed or cancelled pull stays until the next pull, since its image may have
   * arrived.
   */
  void finish(Path intent, boolean granted) throws IOException {
    running.remove(intent);
    if (granted) {
      Files.deleteIfExists(intent);
    }
  }

  /**
   * Turns abandoned intents into records without grants, and deletes the records of removed images.
   */
  private void cleanUp() throws IOException {
    for (Path intent : DirectoryListing.of(directory, INTENT + "*")) {
      if (!running.contains(intent)) {
        Optional<Image> image = arrived(intent, "");
        if (image.isPresent()) {
          add(image.get(), List.of());
        }
        Files.deleteIfExists(intent);
      }
    }
    lock.lock();
    try {
      List<Path> stale = DirectoryListing.of(directory, RECORD + "*");
      runtime.listImages().forEach(image -> stale.remove(file(image)));
      for (Path file : stale) {
        Files.deleteIfExists(file);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean cameFrom(Collection<Path> intents, Image image, String repository)
      throws IOException {
    for (Path intent : intents) {
      if (arrived(intent, repository)
          .filter(one -> one.getId().equals(image.getId()))
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the image that has appeared since a pull began, from this repository unless it is
   * empty.
   */
  private Optional<Image> arrived(Path intent, String repository) throws IOException {
    List<String> lines = lines(intent);
    return lines.size() == 2
            && (repository.isEmpty() || repository.equals(ImageNames.repository(lines.getFirst())))
        ? find(lines.getFirst()).filter(image -> !image.getId().equals(lines.getLast()))
        : Optional.empty();
  }

  private void add(Image image, List<String> added) throws IOException {
    lock.lock();
    try {
      DurableFiles.write(
          file(image),
          Stream.concat(added.stream(), grants(image).stream())
              .distinct()
              .limit(MAX_GRANTS)
              .collect(Collectors.joining("\n"))
              .getBytes(StandardCharsets.UTF_8),
          DurableFiles.OWNER_ONLY);
    } finally {
      lock.unlock();
    }
  }

  private List<String> grants(Image image) throws IOException {
    return lines(file(image));
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  private Optional<Image> find(String name) {
    return runtime.imageStatus(ImageSpec.newBuilder().setImage(name).build());
  }

  private Path file(Image image) {
    return directory.resolve(RECORD + Sha256.hex(image.getId()));
  }

  private static String identity(AuthConfig credentials) {
    return credentials.getSerializedSize() == 0 ? ANONYMOUS : Sha256.hex(credentials.toByteArray());
  }

  private static String grant(String name, String identity) {
    return Sha256.hex(ImageNames.repository(name) + " " + identity);
  }
}
