package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.ClusterAccess;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.internal.files.KubeconfigCertificates;
import kontiki.pki.ca.internal.x509.SubjectIdentity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of the commands that write a kubeconfig. */
public final class KubeconfigOptions {
  /** Implemented by the parent command. */
  public interface Parent {
    ClusterAccess clusterAccess();
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--server",
      paramLabel = "URL",
      description =
          "URL of the API server, for a kubeconfig (default: that of the cluster in --dir).")
  private @Nullable String server;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAMESPACE",
      description = "The default namespace, for a kubeconfig.")
  private @Nullable String namespace;

  ClusterAccess cluster() {
    return cluster(spec);
  }

  static ClusterAccess cluster(CommandSpec subcommand) {
    CommandLine parent = subcommand.commandLine().getParent();
    return parent != null && parent.getCommand() instanceof Parent pki
        ? pki.clusterAccess()
        : ClusterAccess.NONE;
  }

  /** Returns the namespace, or an empty string if none was given. */
  String namespace() {
    if (namespace != null && !namespace.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
      throw new ParameterException(
          spec.commandLine(),
          "--namespace '" + namespace + "' is not valid: use lower case letters, digits and '-'");
    }
    return namespace == null ? "" : namespace;
  }

  String server(PkiDirectory directory) throws IOException {
    String url = server == null ? cluster().server(directory).orElse("") : server;
    if (!url.startsWith("https://")) {
      throw new ParameterException(
          spec.commandLine(), "--kubeconfig requires --server https://HOST:PORT");
    }
    return url;
  }

  String kubeconfig(String url, CertificateKeyPair user, String cas) {
    return KubeconfigCertificates.write(
        SubjectIdentity.of(user.chain().getFirst()).name(), url, namespace(), cas, user);
  }
}
