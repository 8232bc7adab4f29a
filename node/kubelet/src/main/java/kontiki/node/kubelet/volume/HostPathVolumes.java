package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import kontiki.node.kubelet.csi.KubeletRootDir;

/** Checks or creates the path of a hostPath volume (docs: "hostPath volume types"). */
record HostPathVolumes(KubeletRootDir home) {
  Path prepare(String name, HostPathVolumeSource source) throws IOException {
    Path path = home.toHostPath(Path.of(source.getPath()));
    String type = Objects.requireNonNullElse(source.getType(), "");
    boolean matchesType =
        switch (type) {
          case "" -> true;
          case "DirectoryOrCreate" -> {
            if (Files.notExists(path)) {
              Files.createDirectories(path);
            }
            yield Files.isDirectory(path);
          }
          case "Directory" -> Files.isDirectory(path);
          case "FileOrCreate" -> {
            if (Files.notExists(path)) {
              Files.createFile(path);
            }
            yield Files.isRegularFile(path);
          }
          case "File" -> Files.isRegularFile(path);
          case "Socket", "CharDevice", "BlockDevice" -> Files.exists(path) && hasType(path, type);
          default -> throw new VolumeException(name, "unknown hostPath type " + type);
        };
    if (!matchesType) {
      throw new VolumeException(name, "hostPath type check failed: " + path + " is not a " + type);
    }
    return path;
  }

  static boolean hasType(Path path, String type) throws IOException {
    int kind = (int) Files.getAttribute(path, "unix:mode") & 0170000;
    return switch (type) {
      case "Socket" -> kind == 0140000;
      case "CharDevice" -> kind == 0020000;
      default -> kind == 0060000;
    };
  }
}
