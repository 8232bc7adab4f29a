package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterAccess;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.files.PkiDirectoryLock;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.x509.CertificateAuthority;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import kontiki.pki.ca.internal.x509.ParsedCsr;
import kontiki.pki.ca.internal.x509.SubjectIdentity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki issue}. */
@Command(
    name = "issue",
    mixinStandardHelpOptions = true,
    description = {
      "Issue a certificate for a user or an external program.",
      "The certificate and key are written to --out or --kubeconfig, and the key is stored nowhere"
          + " else. A copy of the certificate is kept so that 'kontiki pki revoke SET/NAME' can"
          + " find it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # a kubeconfig for a user who may edit the namespace shop",
      "  kontiki pki issue apiserver bob --kubeconfig bob.yaml -n shop --clusterrole edit",
      "  # a user with the RBAC permissions of a group, valid for 30 days",
      "  kontiki pki issue apiserver alice --group developers --life 30d",
      "  # a program that reads the datastore",
      "  kontiki pki issue store-client reporter --out /etc/reporter",
      "  # a node-to-node server, from a CSR so that its key never leaves its host",
      "  kontiki pki issue node cache --san c.example.com,10.0.0.9 --request cache.csr"
    })
public final class PkiIssueCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Parameters(
      index = "0",
      paramLabel = "SET",
      converter = PkiCliFormats.SetConverter.class,
      completionCandidates = PkiCliFormats.SetNames.class,
      description = "The set whose CA signs, as shown by 'kontiki pki list'.")
  private CertificateSet set = CertificateSet.API_SERVER;

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "User name (the certificate's common name).")
  private String name = "";

  @Option(
      names = "--group",
      split = ",",
      paramLabel = "GROUP",
      description = "Groups (the certificate's organizations).")
  private String[] groups = {};

  @Option(
      names = "--san",
      split = ",",
      paramLabel = "SAN",
      description = "DNS names and IP addresses, for a server certificate.")
  private String[] sans = {};

  @Option(
      names = "--use",
      paramLabel = "USE",
      converter = PkiCliFormats.UseConverter.class,
      completionCandidates = PkiCliFormats.UseNames.class,
      description =
          "client, server or peer (both). Default: client without --san; with --san, peer in the"
              + " sets store-peer and node, otherwise server.")
  private LeafCertificateSpec.@Nullable Use use;

  @Option(
      names = "--life",
      paramLabel = "TIME",
      converter = PkiCliFormats.DurationConverter.class,
      description = "Validity period, such as 12h or 30d (default: 1y).")
  private Duration validity = CertificateAuthority.LEAF_VALIDITY;

  @Option(
      names = "--request",
      paramLabel = "FILE",
      description =
          "Use the public key of this CSR (openssl req -new); its other fields are ignored.")
  private @Nullable Path request;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for NAME.crt and NAME.key (default: the current directory).")
  private Path out = Path.of("");

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description =
          "Write a kubeconfig with the certificate and key, which only its owner can read.")
  private @Nullable Path kubeconfig;

  @Mixin private KubeconfigOptions kubeconfigOptions = new KubeconfigOptions();

  @Option(
      names = "--clusterrole",
      paramLabel = "NAME",
      description = "Grant this ClusterRole, such as view, edit or admin, in --namespace only.")
  private @Nullable String clusterRole;

  @Option(names = "--role", paramLabel = "NAME", description = "Grant this Role of --namespace.")
  private @Nullable String role;

  @Override
  public Integer call() throws IOException {
    LeafCertificateSpec leaf = leafSpec();
    checkKubeconfigFlags();
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    if (kubeconfig == null) {
      writeFiles(directory, leaf);
    } else {
      writeKubeconfig(directory, leaf, kubeconfig);
    }
    if (leaf.groups().contains("system:masters")) {
      spec.commandLine()
          .getOut()
          .println(
              "warning: the group system:masters bypasses RBAC, so its permissions cannot be"
                  + " restricted");
    }
    return 0;
  }

  private void checkKubeconfigFlags() {
    List<String> conflicting =
        kubeconfig == null
            ? List.of("--server", "--namespace", "--clusterrole", "--role")
            : List.of("--out", "--request", "--san", "--use");
    for (String flag : conflicting) {
      if (spec.commandLine().getParseResult().hasMatchedOption(flag)) {
        throw usageError(
            flag + (kubeconfig == null ? " requires" : " cannot be used with") + " --kubeconfig");
      }
    }
    if (kubeconfig != null && set != CertificateSet.API_SERVER) {
      throw usageError("a kubeconfig needs a certificate of the set apiserver");
    }
    if (role != null && clusterRole != null) {
      throw usageError("use either --role or --clusterrole");
    }
  }

  private Optional<ClusterAccess.Grant> grant() {
    String namespace = kubeconfigOptions.namespace();
    String granted = role == null ? clusterRole : role;
    if (granted == null) {
      return Optional.empty();
    }
    if (namespace.isEmpty()) {
      throw usageError("a role is granted in one namespace: add --namespace");
    }
    if (granted.isBlank()) {
      throw usageError("the name of the role is empty");
    }
    return Optional.of(
        new ClusterAccess.Grant(namespace, role == null ? "ClusterRole" : "Role", granted));
  }

  private void writeKubeconfig(PkiDirectory directory, LeafCertificateSpec leaf, Path file)
      throws IOException {
    Optional<ClusterAccess.Grant> grant = grant();
    String server = kubeconfigOptions.server(directory);
    PkiFiles.requireAbsent(file);
    PkiFiles.createDirectories(file.toAbsolutePath().resolveSibling("."));
    Instant now = InstantSource.system().instant();
    CaStore cas = new CaStore(directory);
    // Nothing is granted if the CA cannot sign, and nothing is issued if the role cannot be
    // granted.
    var _ = cas.load(set, now);
    PrintWriter stdout = spec.commandLine().getOut();
    if (grant.isPresent()) {
      String binding = kubeconfigOptions.cluster().bind(directory, name, grant.get());
      stdout.printf(
          "RoleBinding %s grants the %s %s in the namespace %s%n",
          binding, grant.get().kind(), grant.get().role(), grant.get().namespace());
    }
    KeyPair keys = newKeys(leaf);
    X509Certificate issued = issue(directory, leaf, keys.getPublic(), now);
    CertificateKeyPair user = new CertificateKeyPair(List.of(issued), keys.getPrivate());
    PkiFiles.writePrivate(
        file,
        kubeconfigOptions
            .kubeconfig(server, user, directory.bundleForClients(set))
            .getBytes(StandardCharsets.UTF_8));
    stdout.printf(
        "%s: %s at %s, valid until %s%n",
        file,
        SubjectIdentity.of(issued),
        server,
        PkiCliFormats.formatTime(issued.getNotAfter().toInstant()));
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private void writeFiles(PkiDirectory directory, LeafCertificateSpec leaf) throws IOException {
    Path certificateFile = unusedOutputFile(leaf.name() + ".crt");
    Path keyFile = unusedOutputFile(leaf.name() + ".key");
    Path csrFile = request;
    Instant now = InstantSource.system().instant();
    PkiFiles.createDirectories(certificateFile.toAbsolutePath().resolveSibling("."));
    X509Certificate issued;
    Optional<KeyPair> keys = Optional.empty();
    if (csrFile == null) {
      keys = Optional.of(newKeys(leaf));
      issued = issue(directory, leaf, keys.get().getPublic(), now);
    } else {
      issued = issue(directory, leaf, ParsedCsr.parse(TextFiles.readPem(csrFile)).key(), now);
    }
    String chain = CaChain.encodeLeaf(issued, directory.caCertificate(set));
    if (keys.isPresent()) {
      PkiFiles.writePrivate(keyFile, CertificateAuthority.encode(keys.get()));
    }
    PkiFiles.writePublic(certificateFile, chain);
    PrintWriter stdout = spec.commandLine().getOut();
    stdout.printf(
        "%s%s: %s, %s certificate of the set %s, valid until %s%n",
        certificateFile,
        csrFile == null ? ", " + keyFile : "",
        SubjectIdentity.of(issued),
        leaf.use().text(),
        set.directory(),
        PkiCliFormats.formatTime(issued.getNotAfter().toInstant()));
  }

  private X509Certificate issue(
      PkiDirectory directory, LeafCertificateSpec leaf, PublicKey key, Instant now) {
    return PkiDirectoryLock.withLock(
        directory,
        () -> {
          CertificateAuthority ca = new CaStore(directory).load(set, now);
          X509Certificate issued = ca.issue(leaf, key, validity, now);
          // Save the copy before handing out the certificate, so that it can always be revoked.
          new IssuedCertificateStore(directory).save(set, issued, now);
          return issued;
        });
  }

  private LeafCertificateSpec leafSpec() {
    LeafCertificateSpec.Use chosen = use == null ? defaultUse() : use;
    if (name.isBlank()) {
      throw new ParameterException(spec.commandLine(), "the name is empty");
    }
    if (chosen.server && sans.length == 0) {
      throw new ParameterException(
          spec.commandLine(),
          "a server certificate needs DNS names or IP addresses: specify them with --san");
    }
    return new LeafCertificateSpec(
        set, IssuedCertificateStore.fileName(name), name, List.of(groups), chosen, List.of(sans));
  }

  private LeafCertificateSpec.Use defaultUse() {
    if (sans.length == 0) {
      return LeafCertificateSpec.Use.CLIENT;
    }
    return switch (set) {
      case STORE_PEER, NODE -> LeafCertificateSpec.Use.PEER;
      case STORE_CLIENT, API_SERVER, API_SERVER_NODE -> LeafCertificateSpec.Use.SERVER;
    };
  }

  /** Users get RSA keys, because some client tools support no other type. */
  private static KeyPair newKeys(LeafCertificateSpec leaf) {
    return leaf.set() == CertificateSet.API_SERVER && leaf.use() == LeafCertificateSpec.Use.CLIENT
        ? CertificateAuthority.newRsaKeys()
        : CertificateAuthority.newKeys();
  }

  private Path unusedOutputFile(String file) {
    Path path = out.resolve(file);
    PkiFiles.requireAbsent(path);
    return path;
  }
}
