package kontiki.orchestrator.compose.translate;

import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;

/**
 * Chooses the SELinux labels of a project. By default each pod gets a random level, and its volumes
 * are relabeled with it, which locks out other pods. So services that can share files get the
 * project's level.
 */
public final class SeLinuxLabels {
  private static final int HALF_OF_CATEGORIES = 512;

  /** The source of a bind mount with z or Z, and the label that its files need. */
  public record BindLabel(ComposeNode mount, Path source, String label) {
    public String advice() {
      return "chcon -R %s %s".formatted(label, source);
    }
  }

  private SeLinuxLabels() {}

  public static List<BindLabel> ofBindMounts(ComposeProject project, String service) {
    return mounts(project, service).stream()
        .filter(SeLinuxLabels::isLabeledBind)
        .map(mount ->
            new BindLabel(
                mount,
                Path.of(mount.get("source").text()).normalize(),
                "system_u:object_r:container_file_t:"
                    + (isShared(mount) ? "s0" : level(project, service))))
        .toList();
  }

  static void translate(ServiceContext service, JsonObject pod) {
    ComposeProject project = service.project();
    if (!service.options().seLinux()
        || mounts(project, service.key()).stream()
            .noneMatch(mount -> isShared(mount) || isLabeledBind(mount))) {
      return;
    }
    pod.ensureObject("securityContext")
        .put("seLinuxOptions", JsonObject.of("level", level(project, service.key())));
    for (BindLabel bind : ofBindMounts(project, service.key())) {
      boolean isOnOtherHost =
          switch (service.options().bindMounts()) {
            case LOCAL -> false;
            case HOST, SHARED -> true;
            case COPY -> !bind.source().startsWith(project.directory());
          };
      if (isOnOtherHost) {
        service
            .diagnostics()
            .warn(
                bind.mount(),
                "files on the node are not relabeled; run '" + bind.advice() + "' there");
      }
    }
  }

  /** Returns a level with two categories, like those of a container runtime. */
  private static String level(ComposeProject project, String service) {
    boolean shares = mounts(project, service).stream().anyMatch(SeLinuxLabels::isShared);
    long hash =
        Long.parseLong(ObjectNames.hash(project.name() + (shares ? "" : "/" + service)), 16);
    return "s0:c"
        + hash % HALF_OF_CATEGORIES
        + ",c"
        + (HALF_OF_CATEGORIES + hash / HALF_OF_CATEGORIES % HALF_OF_CATEGORIES);
  }

  private static List<ComposeNode> mounts(ComposeProject project, String service) {
    return project.allServices().get(service, "volumes").items();
  }

  private static boolean isLabeledBind(ComposeNode mount) {
    return mount.get("type").is("bind") && mount.get("bind", "selinux").isSet();
  }

  private static boolean isShared(ComposeNode mount) {
    return mount.get("type").is("volume")
        ? mount.get("source").isSet()
        : mount.get("bind", "selinux").is("z");
  }
}
