package kontiki.node.host.supervise;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.ComponentArguments;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** Words of a command line, put together flag by flag. */
record Arguments(List<String> words) {
  Arguments(String command) {
    this(new ArrayList<>(List.of(command)));
  }

  Arguments add(String flag, Object value) {
    words.add(flag + "=" + value);
    return this;
  }

  Arguments add(String flag, Path value) {
    return add(flag, (Object) value);
  }

  /**
   * The supervisor never runs two of a role, so one that was killed comes back under its name and
   * leads at once; and it stays while the API server is started again on a busy machine.
   */
  Arguments election(ClusterSpec spec) {
    return add("--leader-elect-identity", spec.id())
        .add("--leader-elect-lease-duration", "60s")
        .add("--leader-elect-renew-deadline", "45s")
        .add("--leader-elect-retry-period", "1s");
  }

  /** Signs approved requests for certificates with the authority of a set, if its key is here. */
  Arguments signing(String signer, CertificateSet set, PkiDirectory pki) {
    if (!Files.exists(pki.authorityKey(set))) {
      return this;
    }
    return add("--cluster-signing-" + signer + "-cert-file", pki.authority(set))
        .add("--cluster-signing-" + signer + "-key-file", pki.authorityKey(set));
  }

  /** Shows its health to holders of a certificate of the set between nodes. */
  Arguments health(String address, int port, String certificate, PkiDirectory pki) {
    return health(address, port, CertificateSet.NODE, certificate, pki);
  }

  /** Shows its health to holders of a certificate of a set. */
  Arguments health(
      String address, int port, CertificateSet set, String certificate, PkiDirectory pki) {
    return add("--bind-address", address)
        .add("--secure-port", port)
        .add("--tls-cert-file", pki.certificate(set, certificate))
        .add("--tls-private-key-file", pki.key(set, certificate))
        .add("--client-ca-file", pki.authority(set));
  }

  /** These words with the user's flags, each of which replaces one of the same name. */
  List<String> with(ComponentArguments added) {
    List<String> flags = added.of(words.getFirst());
    List<String> names = flags.stream().map(ComponentArguments::name).toList();
    return Stream.concat(
            words.stream()
                .filter(word ->
                    !word.startsWith("--") || !names.contains(ComponentArguments.name(word))),
            flags.stream().map(flag -> "--" + flag))
        .toList();
  }

  Arguments flag(String flag) {
    words.add(flag);
    return this;
  }
}
