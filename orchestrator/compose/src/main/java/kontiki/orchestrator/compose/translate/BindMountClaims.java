package kontiki.orchestrator.compose.translate;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.load.ProjectFiles;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;

/**
 * The PVCs that stand for writable bind mounts. Such a PVC holds no data. Every pod that mounts a
 * part of its path lists it, so the scheduler keeps those pods on the node that has the files, and
 * backups copy the path in place of the PVC's directory. Immutable.
 */
final class BindMountClaims {
  /** The class of volumes on a node's disk, which may not be the default one. */
  private static final String STORAGE_CLASS = "standard";

  private final ComposeProject project;
  private final BindMounts mode;

  /** The paths that a service writes to, except those inside another one. */
  private final List<String> roots;

  BindMountClaims(ComposeProject project, BindMounts mode) {
    this.project = project;
    this.mode = mode;
    List<String> written =
        project.allServices().entries().values().stream()
            .flatMap(this::mounts)
            .filter(mount -> !mount.get("read_only").isTrue())
            .map(BindMountClaims::source)
            .distinct()
            .sorted()
            .toList();
    roots =
        written.stream()
            .filter(path -> written.stream().noneMatch(other -> isBelow(path, other)))
            .toList();
  }

  /** Files that have been written on a node stay there, also after another host has joined. */
  static boolean isCopied(
      ComposeProject project, ComposeNode service, BindMounts mode, Path source) {
    String path = ProjectFiles.withSlashes(source);
    return mode == BindMounts.COPY
        && source.startsWith(project.directory())
        && ClusterFacts.of(service).hostPaths().stream().noneMatch(other -> overlap(path, other));
  }

  /** Returns the paths whose PVCs a service needs. */
  List<String> paths(ComposeNode service) {
    List<String> own = mounts(service).map(BindMountClaims::source).toList();
    return roots.stream()
        .filter(root -> own.stream().anyMatch(path -> overlap(path, root)))
        .toList();
  }

  List<ProjectObject> pvcs(ServiceContext service) {
    return paths(service.get()).stream().map(path -> pvc(service, path)).toList();
  }

  private static ProjectObject pvc(ServiceContext service, String path) {
    ProjectObject pvc = VolumeTranslator.newPvc(service, name(path), "1Mi");
    pvc.json().ensureObject("spec").put("storageClassName", STORAGE_CLASS);
    pvc.json()
        .ensureObject("metadata")
        .ensureObject("annotations")
        .put(BackupCoverage.HOST_PATH, path);
    return pvc;
  }

  static String name(String path) {
    return BackupCoverage.HOST_PATH_PVC_PREFIX
        + "%s-%s"
            .formatted(
                ObjectNames.dnsLabel(path.substring(path.lastIndexOf('/') + 1)),
                ObjectNames.hash(path));
  }

  /** A global service has files of its own on each node. */
  private Stream<ComposeNode> mounts(ComposeNode service) {
    if (mode == BindMounts.SHARED || service.get("deploy", "mode").is("global")) {
      return Stream.empty();
    }
    return service.get("volumes").items().stream()
        .filter(mount -> mount.get("type").is("bind"))
        .filter(mount -> !BackupCoverage.isSystemPath(source(mount)))
        .filter(mount -> !isCopied(project, service, mode, localSource(mount)));
  }

  private static Path localSource(ComposeNode mount) {
    return Path.of(mount.get("source").text()).normalize();
  }

  private static String source(ComposeNode mount) {
    return ProjectFiles.withSlashes(localSource(mount));
  }

  private static boolean overlap(String one, String other) {
    return one.equals(other) || isBelow(one, other) || isBelow(other, one);
  }

  private static boolean isBelow(String path, String directory) {
    return path.startsWith(directory + "/");
  }
}
