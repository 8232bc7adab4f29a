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
    ifSet(spec, "resourceClaims", NO_START);
    ifSet(spec, "schedulingGroup", IGNORED + "; each pod is scheduled individually");
    if (Boolean.FALSE.equals(spec.value("hostUsers"))) {
      ifSet(spec, "hostUsers", "user namespaces are " + NO_START);
    }
    ValidatedObjectView context = spec.child("securityContext");
    ifSet(context, "windowsOptions", "ignored, because nodes run Linux");
    if (context.string("seLinuxChangePolicy").equals("MountOption")) {
      ifSet(
          context,
          "seLinuxChangePolicy",
          "MountOption is not supported; volumes are relabeled recursively");
    }
  }

  private void volume(ValidatedObjectView volume) {
    volume.fields().keys().stream()
        .filter(VOLUME_TYPES::contains)
        .forEach(type -> warnings.add(volume.path(type) + ": " + NO_START + "; use a CSI driver"));
    for (ValidatedObjectView source : volume.child("projected").children("sources")) {
      ifSet(source, "clusterTrustBundle", NO_START + " unless this source is optional");
      ifSet(source, "podCertificate", NO_START);
      source.child("downwardAPI").children("items").forEach(this::fieldRef);
    }
    volume.child("downwardAPI").children("items").forEach(this::fieldRef);
    ValidatedObjectView template = volume.child("ephemeral").child("volumeClaimTemplate");
    ValidatedObjectView metadata = template.child("metadata");
    metadata.fields().keys().stream()
        .filter(field -> !field.equals("labels") && !field.equals("annotations"))
        .forEach(
            field -> ifSet(metadata, field, "ignored; only labels and annotations are copied"));
    ifSet(
        template.child("spec").child("resources"),
        "limits",
        "ignored; the size is taken from the request");
  }

  private void container(ValidatedObjectView container) {
    ifSet(container, "restartPolicyRules", IGNORED + "; the pod's restartPolicy applies");
    ifSet(container.child("resources"), "claims", NO_START);
    ifSet(container.child("securityContext"), "windowsOptions", "ignored, because nodes run Linux");
    container.children("env").forEach(variable -> fieldRef(variable.child("valueFrom")));
    ValidatedObjectView lifecycle = container.child("lifecycle");
    ifSet(lifecycle, "stopSignal", IGNORED + "; set STOPSIGNAL in the image");
    for (String hook : List.of("postStart", "preStop")) {
      ifSet(lifecycle.child(hook), "tcpSocket", "not supported; the hook will fail");
    }
  }

  private void fieldRef(ValidatedObjectView owner) {
    ValidatedObjectView reference = owner.child("fieldRef");
    if (!reference.string("apiVersion").equals("v1")) {
      ifSet(reference, "apiVersion", "ignored; the path is read as in v1");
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
