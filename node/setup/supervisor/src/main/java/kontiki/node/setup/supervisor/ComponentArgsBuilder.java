package kontiki.node.setup.supervisor;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.HardeningProfile;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** Builds a component's command line, flag by flag. */
record ComponentArgsBuilder(List<String> args) {
  ComponentArgsBuilder(String command) {
    this(new ArrayList<>(List.of(command)));
  }

  ComponentArgsBuilder add(String flag, Object value) {
    args.add(flag + "=" + value);
    return this;
  }

  /**
   * Adds the leader election flags. The supervisor never runs two instances of a component, so the
   * identity is fixed and a restarted instance regains its lease immediately. The lease is long
   * enough to survive an API server restart on a busy host.
   */
  ComponentArgsBuilder leaderElection(ClusterSpec spec) {
    return add("--leader-elect-identity", spec.id())
        .add("--leader-elect-lease-duration", "60s")
        .add("--leader-elect-renew-deadline", "45s")
        .add("--leader-elect-retry-period", "1s");
  }

  /** In a migrated cluster, adds a client certificate that kubeadm's kubelets accept. */
  void kubeadmKubeletClient(ClusterSpec spec, PkiDirectory pki) {
    if (spec.arguments().hasKubeadmNodes()) {
      String name = PkiDirectory.KUBEADM_KUBELET_CLIENT;
      add("--kubeadm-kubelet-client-certificate", pki.certificate(CertificateSet.API_SERVER, name));
      add("--kubeadm-kubelet-client-key", pki.key(CertificateSet.API_SERVER, name));
    }
  }

  /** Adds the flags that sign approved CSRs with a set's CA, if the CA key is on this host. */
  ComponentArgsBuilder csrSigner(String signer, CertificateSet set, PkiDirectory pki) {
    if (!Files.exists(pki.caKey(set))) {
      return this;
    }
    return add("--cluster-signing-" + signer + "-cert-file", pki.caCertificate(set))
        .add("--cluster-signing-" + signer + "-key-file", pki.caKey(set));
  }

  /** Adds the flags that serve health endpoints to clients with a node-to-node certificate. */
  ComponentArgsBuilder healthEndpoint(
      String address, int port, String certificate, PkiDirectory pki) {
    return healthEndpoint(address, port, CertificateSet.NODE, certificate, pki);
  }

  /** Adds the flags that serve health endpoints to clients with a certificate from the set. */
  ComponentArgsBuilder healthEndpoint(
      String address, int port, CertificateSet set, String certificate, PkiDirectory pki) {
    return add("--bind-address", address)
        .add("--secure-port", port)
        .add("--tls-cert-file", pki.certificate(set, certificate))
        .add("--tls-private-key-file", pki.key(set, certificate))
        .add("--client-ca-file", pki.caCertificate(set));
  }

  /**
   * Returns the arguments with those of hardening and the user's, which replace flags of the same
   * name.
   */
  List<String> withOverrides(ClusterSpec spec) {
    List<String> flags = spec.arguments().of(args.getFirst());
    List<String> names = flags.stream().map(ComponentArguments::name).toList();
    List<String> all = new ArrayList<>(args);
    all.removeIf(arg -> arg.startsWith("--") && names.contains(ComponentArguments.name(arg)));
    all.addAll(new HardeningProfile(spec).flags(args.getFirst()));
    flags.forEach(flag -> all.add("--" + flag));
    return all;
  }

  ComponentArgsBuilder flag(String flag) {
    args.add(flag);
    return this;
  }
}
