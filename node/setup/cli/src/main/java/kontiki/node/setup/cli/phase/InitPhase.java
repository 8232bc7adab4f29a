package kontiki.node.setup.cli.phase;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The phases of {@code init} in execution order, named as in kubeadm. */
public enum InitPhase {
  PREFLIGHT(true),
  /** This phase and the next two keep existing files, so there is no need to skip them. */
  CERTS(false),
  KUBECONFIG(false),
  CONTROL_PLANE(false),
  SERVICE(true),
  UPLOAD_CONFIG(true),
  UPLOAD_CERTS(true),
  MARK_CONTROL_PLANE(true),
  COREDNS(true),
  BOOTSTRAP_TOKEN(true),
  SHOW_JOIN_COMMAND(true);

  /** kubeadm phases that Kontiki performs as part of other phases, or does not need. */
  private static final Set<String> KUBEADM_ONLY =
      Set.of("etcd", "kubelet-start", "wait-control-plane", "kubelet-finalize", "addon");

  private final boolean isOptional;

  InitPhase(boolean isOptional) {
    this.isOptional = isOptional;
  }

  /** Returns whether the phase can be skipped. */
  boolean isOptional() {
    return isOptional;
  }

  /** Returns the name used on the command line. */
  public String phaseName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static Optional<InitPhase> find(String name) {
    if (name.equals("addon") || name.equals("addon/coredns")) {
      return Optional.of(COREDNS);
    }
    return Arrays.stream(values()).filter(phase -> phase.phaseName().equals(name)).findFirst();
  }

  /** Returns whether this is a kubeadm phase or sub-phase that has no counterpart here. */
  static boolean isKubeadmOnly(String name) {
    return KUBEADM_ONLY.contains(name.replaceFirst("/.*", ""));
  }

  static String optionalNames() {
    return Arrays.stream(values())
        .filter(InitPhase::isOptional)
        .map(InitPhase::phaseName)
        .collect(Collectors.joining(", "));
  }
}
