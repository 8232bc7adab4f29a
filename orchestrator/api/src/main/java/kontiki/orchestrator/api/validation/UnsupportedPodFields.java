package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** Warns about valid pod spec fields that Kontiki does not implement. */
final class UnsupportedPodFields {
  private static final String IGNORED = "not supported, and ignored";

  private static final String NO_START = "not supported; the pod will not start";

  /** Volume types that Kubernetes has removed are handled by {@link PodWarnings}. */
  private static final Set<String> VOLUME_TYPES =
      Set.of(
          "awsElasticBlockStore",
          "azureDisk",
          "azureFile",
          "cinder",
          "fc",
          "flexVolume",
          "gcePersistentDisk",
          "iscsi",
          "portworxVolume",
          "vsphereVolume");

  private final List<String> warnings;

  private UnsupportedPodFields(List<String> warnings) {
    this.warnings = warnings;
  }

  static void add(ValidatedObjectView spec, List<String> warnings) {
    UnsupportedPodFields fields = new UnsupportedPodFields(warnings);
    fields.pod(spec);
    spec.children("volumes").forEach(fields::volume);
    spec.children("volumes").forEach(fields::filePermissions);
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      spec.children(list).forEach(fields::container);
    }

    for (ValidatedObjectView init : spec.children("initContainers")) {

      if (!ContainerValidation.isSidecar(init.fields()) && !spec.bool("hostNetwork")) {
        init.children("ports")
            .forEach(port ->
                fields.ifSet(port, "hostPort", "not forwarded to a non-sidecar init container"));
      }
    }
  }

  private void pod(ValidatedObjectView spec) {

    ifSet(spec, "schedulingGroup", IGNORED + "; each pod is scheduled individually");
    ifSet(spec, "evictionResponders", IGNORED + "; an eviction does not wait for them");

    ValidatedObjectView context = spec.child("securityContext");
    ifSet(context, "windowsOptions", "ignored, because nodes run Linux");
    if (context.string("seLinuxChangePolicy").equals("MountOption")) {
      ifSet(
          context,
          "seLinuxChangePolicy",
          "MountOption applies only to ReadWriteOncePod volumes; others are relabeled recursively");
    }
  }

  private void volume(ValidatedObjectView volume) {
    volume.fields().keys().stream()
        .filter(VOLUME_TYPES::contains)
        .forEach(type -> warnings.add(volume.path(type) + ": " + NO_START + "; use a CSI driver"));
  }

  private void filePermissions(ValidatedObjectView volume) {
    if (volume.child("emptyDir").has("mode")) {
      warnings.add(volume.path("emptyDir.mode") + ": " + IGNORED + "; the mode is 0777");
    }
    List.of("configMap", "secret", "downwardAPI", "projected")
        .forEach(type -> fileOwners(volume.child(type)));
    for (ValidatedObjectView source : volume.child("projected").children("sources")) {
      source.fields().keys().forEach(type -> fileOwners(source.child(type)));
    }
  }

  private void fileOwners(ValidatedObjectView files) {
    for (String field : List.of("defaultUser", "user")) {
      if (files.has(field)) {
        warnings.add(files.path(field) + ": " + IGNORED + "; the files keep their default owner");
      }
    }
    files.children("items").forEach(this::fileOwners);
  }

  private void container(ValidatedObjectView container) {

    ifSet(container.child("securityContext"), "windowsOptions", "ignored, because nodes run Linux");

    ValidatedObjectView lifecycle = container.child("lifecycle");
    for (String hook : List.of("postStart", "preStop")) {
      ifSet(lifecycle.child(hook), "tcpSocket", "not supported; the hook will fail");
    }
    for (ValidatedObjectView action :
        List.of(
            container.child("livenessProbe"),
            container.child("readinessProbe"),
            container.child("startupProbe"),
            lifecycle.child("postStart"),
            lifecycle.child("preStop"))) {
      ifSet(action.child("httpGet"), "protocol", IGNORED + "; the request uses HTTP/1.1");
      ifSet(action.child("grpc"), "mode", IGNORED + "; the probe does not use TLS");
    }
    for (ValidatedObjectView mount : container.children("volumeMounts")) {
      ifSet(mount, "bindMountOptions", IGNORED + "; the volume is mounted without them");
    }
  }

  private void ifSet(ValidatedObjectView part, String field, String message) {
    Object value = part.value(field);
    boolean empty =
        value == null
            || value.equals(0L)
            || value instanceof JsonObject object && object.isEmpty()
            || value instanceof JsonArray list && list.isEmpty();
    if (!empty) {
      warnings.add(part.path(field) + ": " + message);
    }
  }
}
