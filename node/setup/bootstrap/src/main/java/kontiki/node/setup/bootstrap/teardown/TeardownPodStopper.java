package kontiki.node.setup.bootstrap.teardown;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.CriException;
import kontiki.node.cri.pb.PodSandbox;
import kontiki.node.cri.pb.PodSandboxFilter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops every pod of one container runtime, gracefully first, and returns the IDs of the sandboxes.
 * Throws if the runtime cannot be reached. The forced cleanup that follows kills what remains.
 */
final class TeardownPodStopper implements Callable<Set<String>> {

  private static final Logger LOG = LoggerFactory.getLogger(TeardownPodStopper.class);

  private final Path socket;
  private final Set<String> sandboxes = new ConcurrentSkipListSet<>();

  private final long graceLimitSeconds;
  private final Consumer<String> progress;

  TeardownPodStopper(Path socket, long graceLimitSeconds, Consumer<String> progress) {
    this.socket = socket;
    this.graceLimitSeconds = graceLimitSeconds;
    this.progress = progress;
  }

  @Override
  public Set<String> call() throws InterruptedException {
    try (CriClient runtime = CriClient.open(socket)) {
      new NodeTeardownContainerStopper(runtime, graceLimitSeconds).run(progress);
      List<PodSandbox> pods = runtime.listPodSandboxes(PodSandboxFilter.getDefaultInstance());
      List<Thread> threads =
          pods.stream()
              .map(pod -> Thread.ofVirtual().start(() -> stopSandbox(runtime, pod.getId())))
              .toList();
      for (Thread thread : threads) {
        thread.join();
      }
    }
    return sandboxes;
  }

  private void stopSandbox(CriClient runtime, String sandbox) {
    sandboxes.add(sandbox);
    try {
      // Stop but do not remove: the kubelet continues restart counts from the stopped containers.
      runtime.stopPodSandbox(sandbox);
    } catch (CriException failed) {
      LOG.debug("cannot stop pod: sandbox={} reason={}", sandbox, failed.getMessage());
    }
  }
}
