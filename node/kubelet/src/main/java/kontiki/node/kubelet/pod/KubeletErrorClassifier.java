package kontiki.node.kubelet.pod;

import java.io.IOException;
import java.io.UncheckedIOException;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.volume.VolumeException;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/** Distinguishes expected operational failures from those that indicate a bug. */
final class KubeletErrorClassifier {
  private KubeletErrorClassifier() {}

  /** Returns the failure if it is unexpected and its stack trace should be logged, or null. */
  static @Nullable Throwable filter(Throwable failure) {
    return switch (failure) {
      case IOException _,
          UncheckedIOException _,
          CriException _,
          ApiException _,
          VolumeException _,
          ContainerConfigException _,
          PodRuntimeManager.StartFailure _ ->
          null;
      default -> failure;
    };
  }
}
