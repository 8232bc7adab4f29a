package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.api.value.Sha256;

/** The directory layout of CSI volumes on a node, which matches that of Kubernetes. */
record CsiDirectoryLayout(Path directory) {
  /** Relative to the pod directory; has one subdirectory per CSI volume. */
  private static final Path MOUNTS_DIR = Path.of("volumes", "kubernetes.io~csi");

  private static final Path DEVICES_DIR = Path.of("volumeDevices", "kubernetes.io~csi");

  /** Returns the paths at which a volume is published for one pod. */
  CsiVolumePaths of(String uid, String name, boolean block) {
    Path pod = directory.resolve("pods").resolve(uid);
    Path data = pod.resolve(block ? DEVICES_DIR : MOUNTS_DIR).resolve(PodPaths.element(name));
    return new CsiVolumePaths(
        data,
        block ? devices().resolve("publish").resolve(name).resolve(uid) : data.resolve("mount"));
  }

  /** Returns the paths at which a volume is staged for all pods on the node. */
  CsiVolumePaths staging(String driver, String handle, String name, boolean block) {
    if (block) {
      return new CsiVolumePaths(
          devices().resolve(name).resolve("data"), devices().resolve("staging").resolve(name));
    }
    Path data = plugin().resolve(PodPaths.element(driver)).resolve(Sha256.hex(handle));
    return new CsiVolumePaths(data, data.resolve("globalmount"));
  }

  private Path plugin() {
    return directory.resolve("plugins/kubernetes.io/csi");
  }

  private Path devices() {
    return plugin().resolve("volumeDevices");
  }

  /** A pod volume that has a directory on disk. It may be only partly set up or torn down. */
  record PodVolume(String uid, String name, boolean block) {}

  /** Lists the CSI volumes of one pod. */
  List<PodVolume> podVolumes(String uid) throws IOException {
    Path pod = directory.resolve("pods").resolve(uid);
    List<PodVolume> all = new ArrayList<>();
    for (Path each : DirectoryListing.of(pod.resolve(MOUNTS_DIR))) {
      all.add(new PodVolume(uid, each.getFileName().toString(), false));
    }
    for (Path each : DirectoryListing.of(pod.resolve(DEVICES_DIR))) {
      all.add(new PodVolume(uid, each.getFileName().toString(), true));
    }
    return all;
  }

  /** Lists the CSI volumes of all pods. */
  List<PodVolume> podVolumes() throws IOException {
    List<PodVolume> all = new ArrayList<>();
    for (Path pod : DirectoryListing.of(directory.resolve("pods"))) {
      all.addAll(podVolumes(pod.getFileName().toString()));
    }
    return all;
  }

  /** Removes the empty directories of a block volume that no pod uses any more. */
  void removeEmptyDeviceDirs(PodVolume volume) throws IOException {
    if (volume.block()) {
      for (Path each :
          List.of(
              devices().resolve("publish").resolve(volume.name()),
              devices().resolve(volume.name()))) {
        if (DirectoryListing.of(each).isEmpty()) {
          Files.deleteIfExists(each);
        }
      }
    }
  }

  CsiVolumePaths of(PodVolume volume) {
    return of(volume.uid(), volume.name(), volume.block());
  }

  /** Returns whether a pod's volume is the volume with this unique name. */
  boolean uses(PodVolume podVolume, String uniqueName) throws IOException {
    return CsiVolumeData.read(of(podVolume).data())
        .filter(data -> data.uniqueName().equals(uniqueName))
        .isPresent();
  }
}
