package kontiki.node.host;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The steps of {@code init} in their order, with kubeadm's names. */
enum InitPhase {
  PREFLIGHT(true),
  /** What is there is kept, so there is nothing to skip in it; so it is with the next two. */
  CERTS(false),
  KUBECONFIG(false),
  CONTROL_PLANE(false),
  SERVICE(true),
  UPLOAD_CONFIG(true),
  UPLOAD_CERTS(true),
  MARK_CONTROL_PLANE(true),
  BOOTSTRAP_TOKEN(true),
  SHOW_JOIN_COMMAND(true);

  /** Steps of kubeadm that Kontiki does within others, or has no need of. */
  private static final Set<String> WITHIN_OTHERS =
      Set.of("etcd", "kubelet-start", "wait-control-plane", "kubelet-finalize", "addon");

  private final boolean isOptional;

  InitPhase(boolean isOptional) {
    this.isOptional = isOptional;
  }

  /** Whether a cluster can be made without it. */
  boolean isOptional() {
    return isOptional;
  }

  /** As people write it. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<InitPhase> named(String word) {
    return Arrays.stream(values()).filter(phase -> phase.word().equals(word)).findFirst();
  }

  /** Whether kubeadm has a step of this name, or a part of one, that is none here. */
  static boolean isOfKubeadm(String word) {
    return WITHIN_OTHERS.contains(word.replaceFirst("/.*", ""));
  }

  static String optional() {
    return Arrays.stream(values())
        .filter(InitPhase::isOptional)
        .map(InitPhase::word)
        .collect(Collectors.joining(", "));
  }
}
