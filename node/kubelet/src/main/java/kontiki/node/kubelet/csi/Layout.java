package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.orchestrator.client.volume.Attaching;

/** The directory layout of CSI volumes on a node, which matches that of Kubernetes. */
record Layout(Path directory) {
  /** Relative to the pod directory; has one subdirectory per CSI volume. */
  private static final Path MOUNTED = Path.of("volumes", "kubernetes.io~csi");

  private static final Path DEVICES = Path.of("volumeDevices", "kubernetes.io~csi");

  /** Returns the paths at which a volume is published for one pod. */
  Place of(String uid, String name, boolean block) {
    Path pod = directory.resolve("pods").resolve(uid);
    Path data = pod.resolve(block ? DEVICES : MOUNTED).resolve(PodPaths.element(name));
    return new Place(
        data,
        block ? devices().resolve("publish").resolve(name).resolve(uid) : data.resolve("mount"));
  }

  /** Returns the paths at which a volume is staged for all pods on the node. */
  Place shared(String driver, String handle, String name, boolean block) {
    if (block) {
      return new Place(
          devices().resolve(name).resolve("data"), devices().resolve("staging").resolve(name));
    }
    Path data = plugin().resolve(PodPaths.element(driver)).resolve(Attaching.sha256(handle));
    return new Place(data, data.resolve("globalmount"));
  }

  private Path plugin() {
    return directory.resolve("plugins/kubernetes.io/csi");
  }

  private Path devices() {
    return plugin().resolve("volumeDevices");
  }

  /** A pod volume that has a directory on disk. It may be only partly set up or torn down. */
  record Taken(String uid, String name, boolean block) {}

  /** Lists the CSI volumes of one pod. */
  List<Taken> taken(String uid) throws IOException {
    Path pod = directory.resolve("pods").resolve(uid);
    List<Taken> all = new ArrayList<>();
    for (Path each : children(pod.resolve(MOUNTED))) {
      all.add(new Taken(uid, each.getFileName().toString(), false));
    }
    for (Path each : children(pod.resolve(DEVICES))) {
      all.add(new Taken(uid, each.getFileName().toString(), true));
    }
    return all;
  }

  /** Lists the CSI volumes of all pods. */
  List<Taken> taken() throws IOException {
    List<Taken> all = new ArrayList<>();
    for (Path pod : children(directory.resolve("pods"))) {
      all.addAll(taken(pod.getFileName().toString()));
    }
    return all;
  }

  /** Removes the empty directories of a block volume that no pod uses any more. */
  void tidy(Taken taken) throws IOException {
    if (taken.block()) {
      for (Path each :
          List.of(
              devices().resolve("publish").resolve(taken.name()),
              devices().resolve(taken.name()))) {
        if (children(each).isEmpty()) {
          Files.deleteIfExists(each);
        }
      }
    }
  }

  Place of(Taken taken) {
    return of(taken.uid(), taken.name(), taken.block());
  }

  static List<Path> children(Path directory) throws IOException {
    List<Path> children = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
        entries.forEach(children::add);
      } catch (NoSuchFileException gone) {
        // The pod was removed concurrently.
        return List.of();
      }
    }
    return children;
  }
}
