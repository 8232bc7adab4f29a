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

  static void add(Part spec, List<String> warnings) {
    UnsupportedPodFields fields = new UnsupportedPodFields(warnings);
    fields.pod(spec);
    spec.parts("volumes").forEach(fields::volume);
    for (String list : List.of("initContainers", "containers", "ephemeralContainers")) {
      spec.parts(list).forEach(fields::container);
    }
    for (Part init : spec.parts("initContainers")) {
      if (!ContainerValidation.isSidecar(init.fields()) && !spec.flag("hostNetwork")) {
        init.parts("ports")
            .forEach(port ->
                fields.ifSet(port, "hostPort", "not forwarded to a non-sidecar init container"));
      }
    }
  }

  private void pod(Part spec) {
    ifSet(spec, "resourceClaims", NO_START);
    ifSet(spec, "schedulingGroup", IGNORED + "; each pod is scheduled individually");
    if (Boolean.FALSE.equals(spec.value("hostUsers"))) {
      ifSet(spec, "hostUsers", "user namespaces are " + NO_START);
    }
    Part context = spec.part("securityContext");
    ifSet(context, "windowsOptions", "ignored, because nodes run Linux");
    if (context.text("seLinuxChangePolicy").equals("MountOption")) {
      ifSet(
          context,
          "seLinuxChangePolicy",
          "MountOption is not supported; volumes are relabeled recursively");
    }
  }

  private void volume(Part volume) {
    volume.fields().keys().stream()
        .filter(VOLUME_TYPES::contains)
        .forEach(type -> warnings.add(volume.path(type) + ": " + NO_START + "; use a CSI driver"));
    for (Part source : volume.part("projected").parts("sources")) {
      ifSet(source, "clusterTrustBundle", NO_START + " unless this source is optional");
      ifSet(source, "podCertificate", NO_START);
      source.part("downwardAPI").parts("items").forEach(this::fieldRef);
    }
    volume.part("downwardAPI").parts("items").forEach(this::fieldRef);
    Part template = volume.part("ephemeral").part("volumeClaimTemplate");
    Part metadata = template.part("metadata");
    metadata.fields().keys().stream()
        .filter(field -> !field.equals("labels") && !field.equals("annotations"))
        .forEach(
            field -> ifSet(metadata, field, "ignored; only labels and annotations are copied"));
    ifSet(
        template.part("spec").part("resources"),
        "limits",
        "ignored; the size is taken from the request");
  }

  private void container(Part container) {
    ifSet(container, "restartPolicyRules", IGNORED + "; the pod's restartPolicy applies");
    ifSet(container.part("resources"), "claims", NO_START);
    ifSet(container.part("securityContext"), "windowsOptions", "ignored, because nodes run Linux");
    container.parts("env").forEach(variable -> fieldRef(variable.part("valueFrom")));
    Part lifecycle = container.part("lifecycle");
    ifSet(lifecycle, "stopSignal", IGNORED + "; set STOPSIGNAL in the image");
    for (String hook : List.of("postStart", "preStop")) {
      ifSet(lifecycle.part(hook), "tcpSocket", "not supported; the hook will fail");
    }
  }

  private void fieldRef(Part owner) {
    Part reference = owner.part("fieldRef");
    if (!reference.text("apiVersion").equals("v1")) {
      ifSet(reference, "apiVersion", "ignored; the path is read as in v1");
    }
  }

  private void ifSet(Part part, String field, String message) {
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
