package kontiki.node.kubelet.volume;

import java.io.IOException;

/** Thrown when a volume's source is missing or the node rejects it, possibly only for now. */
public final class VolumeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public VolumeException(String volume, String reason) {
    super("MountVolume.SetUp failed for volume \"" + volume + "\" : " + reason);
  }

  static VolumeException of(String volume, Exception cause) {
    return switch (cause) {
      case VolumeException known -> known;
      case IOException _ -> new VolumeException(volume, cause.toString());
      default -> new VolumeException(volume, String.valueOf(cause.getMessage()));
    };
  }
}
