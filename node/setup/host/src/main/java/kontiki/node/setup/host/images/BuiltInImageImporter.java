package kontiki.node.setup.host.images;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.base.process.CommandRunner;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.image.Architecture;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.setup.host.packages.SystemPackages;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the pause image and the sample image into each node when the supervisor starts, and again
 * whenever one is missing. Also removes the leftovers of an interrupted load. Runs on one thread.
 */
public final class BuiltInImageImporter {
  private static final Logger LOG = LoggerFactory.getLogger(BuiltInImageImporter.class);
  private static final Duration PERIOD = Duration.ofSeconds(3);

  /** The poll interval while the last check of every node succeeded. */
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(15);

  /** The poll interval while containerd first starts, because pods wait for the pause image. */
  private static final Duration STARTUP_PERIOD = Duration.ofMillis(100);

  private static final int STARTUP_ROUNDS = 300;

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;

  BuiltInImageImporter(ClusterSpec spec) {
    this.spec = spec;
    this.layout = spec.layout();
  }

  /**
   * Returns whether every local node responds and has the built-in images. Running ctr takes far
   * less CPU time than a first gRPC call in a new JVM.
   */
  public static boolean arePresent(ClusterSpec spec) {
    for (LocalNode node : spec.localNodes()) {
      try {
        String socket = spec.layout().runtimeSocket(node.name()).toString();
        List<String> names =
            CommandRunner.run("ctr", "--address", socket, "-n", "k8s.io", "images", "ls", "--quiet")
                .lines()
                .toList();
        if (!names.containsAll(List.of(ImageArchive.SANDBOX, ImageArchive.KUBIA))) {
          return false;
        }
      } catch (IOException starting) {
        LOG.debug("cannot list images: node={} reason={}", node.name(), starting.getMessage());
        return false;
      }
    }
    return true;
  }

  /** Runs until its thread is interrupted. */
  void run() {
    List<NodeState> nodes =
        spec.localNodes().stream()
            .map(one -> new NodeState(new NodeImageStore(layout, one.name())))
            .toList();
    try {
      for (long round = 0; ; round++) {
        Duration period = IDLE_PERIOD;
        for (NodeState node : nodes) {
          if (!node.check()) {
            period = PERIOD;
          }
        }
        boolean isStarting =
            round < STARTUP_ROUNDS && nodes.stream().anyMatch(node -> node.isFirstCheck);
        Thread.sleep(isStarting ? STARTUP_PERIOD : period);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      nodes.forEach(node -> node.images.close());
    }
  }

  private final class NodeState {
    private final NodeImageStore images;
    private boolean isFirstCheck = true;
    private String lastLoggedError = "";

    NodeState(NodeImageStore images) {
      this.images = images;
    }

    /** Returns whether the node responded and has the images. */
    boolean check() {
      try {
        if (Files.exists(layout.runtimeSocket(images.node()))) {
          // First, because an import would reuse their layers, which may be damaged.
          discardLeftovers();
          importMissing(
              images.list().stream().flatMap(image -> image.getRepoTagsList().stream()).toList());
          lastLoggedError = "";
          return true;
        }
      } catch (CriException down) {
        // The supervisor reports and restarts a containerd that does not respond.
        LOG.debug("cannot list images: node={} reason={}", images.node(), down.getMessage());
      } catch (IOException failed) {
        isFirstCheck = false;
        if (!lastLoggedError.equals(failed.getMessage())) {
          LOG.warn("cannot import images: node={} reason={}", images.node(), failed.getMessage());
        }
        lastLoggedError = String.valueOf(failed.getMessage());
      }
      return false;
    }

    private void importMissing(List<String> names) throws IOException {
      // At the first check, an image may be from an earlier release or for another architecture.
      if (!names.containsAll(List.of(ImageArchive.SANDBOX, ImageArchive.PAUSE)) || isFirstCheck) {
        Path pause = Files.createDirectories(layout.images()).resolve("pause.tar");
        ImageArchive.pause(Architecture.host()).writeTo(pause);
        add(pause);
      }
      if (!names.contains(ImageArchive.KUBIA) || isFirstCheck) {
        Path kubia = Files.createDirectories(layout.images()).resolve("kubia.tar");
        if (!Files.exists(kubia)) {
          ImageArchive.kubia(SystemPackages.busybox()).writeTo(kubia);
        }
        add(kubia);
      }
      isFirstCheck = false;
    }

    /** Imports as a load does: a power cut could otherwise leave the image with empty files. */
    private void add(Path file) throws IOException {
      var silent = new ProgressBar(new PrintWriter(Writer.nullWriter()), false);
      try (FileChannel content = FileChannel.open(file)) {
        var archive = new TarFile(content);
        ArchivedImage image =
            new ImageArchiveReader(archive, Architecture.host().oci(), silent).images().getFirst();
        if (images.has(image)) {
          return;
        }
        try (FileChannel lock = HostImageStore.lockFile(layout)) {
          lock.lock();
          images.stage(image, archive, silent);
          images.commit(image);
          images.discardStaged();
        }
      }
      LOG.info("imported: node={} archive={}", images.node(), file.getFileName());
    }

    private void discardLeftovers() throws IOException {
      if (images.hasStaged()) {
        try (FileChannel lock = HostImageStore.lockFile(layout)) {
          if (lock.tryLock() != null) {
            images.discardStaged();
            LOG.info("removed the leftovers of an interrupted load: node={}", images.node());
          }
        }
      }
    }
  }
}
