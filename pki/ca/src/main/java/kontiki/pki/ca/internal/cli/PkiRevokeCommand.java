package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.ClusterAccess;
import kontiki.pki.ca.IssuedCertificate;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CertificateNames;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import kontiki.pki.ca.internal.x509.LeafCertificateSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki revoke}. */
@Command(
    name = "revoke",
    mixinStandardHelpOptions = true,
    description = {
      "Revoke certificates by adding them to their CA's revocation list, SET/ca.crl.",
      "Servers that read the CRL next to the CA reject the certificates and close their open"
          + " connections within three seconds. In a cluster, the command waits for all hosts, and"
          + " fails with the names of those that do not have the CRL after 30 seconds. Otherwise,"
          + " copy the CRL next to each copy of the CA bundle.",
      "A certificate that the cluster itself uses is renewed first, so the cluster keeps running."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # all of alice's certificates, from 'kontiki pki issue' or a CSR on any control plane",
      "  kontiki pki revoke apiserver/alice",
      "  # a certificate file",
      "  kontiki pki revoke eve.crt",
      "  # by the serial number that 'kontiki pki inspect' or a log shows",
      "  kontiki pki revoke apiserver --serial 8f2c41d09b7e6a35"
    })
public final class PkiRevokeCommand implements Callable<Integer> {
  /** The time within which running components reload a renewed certificate. */
  private static final Duration RELOAD_DELAY = Duration.ofSeconds(2);

  /** A user with an automatically approved CSR can get a new certificate during each search. */
  private static final int MAX_SEARCHES = 5;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Parameters(
      paramLabel = "SET/NAME|FILE|SET",
      arity = "1..*",
      description =
          "A user's name or a name from 'kontiki pki list', a certificate file, or a set with"
              + " --serial.")
  private List<String> arguments = List.of();

  @Option(
      names = "--serial",
      paramLabel = "HEX",
      description = "Serial number of a certificate in the set.")
  private @Nullable String serial;

  /**
   * A certificate to revoke.
   *
   * @param issuer empty if it is unknown
   */
  private record Target(CertificateSet set, BigInteger serial, String name, String issuer) {
    static Target of(CertificateSet set, IssuedCertificate certificate) {
      return new Target(set, certificate.serial(), certificate.name(), certificate.issuer());
    }
  }

  /** The users whose certificates are searched on all control planes. */
  private final Set<Renewal.Leaf> users = new LinkedHashSet<>();

  /** The reasons why a certificate may still be accepted somewhere. */
  private final Set<String> problems = new LinkedHashSet<>();

  private final Set<String> warnings = new LinkedHashSet<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    Set<Target> targets = new LinkedHashSet<>();
    if (serial != null) {
      targets.add(targetBySerial(serial));
    } else {
      for (String argument : arguments) {
        targets.addAll(targets(argument, directory));
      }
    }
    renewFirst(targets, directory);
    Set<Target> revoked = new HashSet<>();
    for (int searches = 1; !targets.isEmpty(); searches++) {
      revoke(targets, directory);
      revoked.addAll(targets);
      if (searches == MAX_SEARCHES) {
        problems.add("new certificates are still being issued: stop the approval of their CSRs");
      }
      targets.clear();
      // Each control plane that has the CRL has also published what it issued until then.
      for (Renewal.Leaf user : users) {
        if (searches < MAX_SEARCHES) {
          targets.addAll(search(user, directory));
        }
      }
      targets.removeAll(revoked);
    }
    if (!problems.isEmpty()) {
      throw new PkiException(
          "the revocation is incomplete: %s. Run the command again when that is fixed"
              .formatted(String.join("; ", problems)));
    }
    return 0;
  }

  private Target targetBySerial(String serial) {
    Optional<CertificateSet> set = CertificateNames.parseSet(arguments.getFirst());
    if (arguments.size() != 1 || set.isEmpty() || !serial.matches("[0-9a-fA-F]{1,40}")) {
      throw new ParameterException(
          spec.commandLine(),
          "--serial takes one hexadecimal number and one set: revoke apiserver --serial 8f2c");
    }
    return new Target(set.get(), new BigInteger(serial, 16), "certificate", "");
  }

  /** Returns the certificates that an argument refers to. */
  private List<Target> targets(String argument, PkiDirectory directory) throws IOException {
    Optional<Renewal.Leaf> leaf = CertificateNames.parseLeaf(argument);
    List<Target> targets =
        leaf.isPresent()
            ? targetsByName(leaf.get(), directory)
            : targetsByFile(argument, directory);
    if (targets.isEmpty()) {
      throw new PkiException(
          argument
              + ": not issued by any CA in "
              + dirOption.path()
              + ": "
              + (problems.isEmpty() ? "see 'pki list'" : String.join("; ", problems)));
    }
    return targets;
  }

  private List<Target> targetsByName(Renewal.Leaf leaf, PkiDirectory directory) throws IOException {
    List<Target> targets = new ArrayList<>(search(leaf, directory));
    users.add(leaf);
    for (Map.Entry<Renewal.Leaf, IssuedCertificate> own : inUse(leaf.set(), directory).entrySet()) {
      boolean isAdmin = LeafCertificateSpec.isUserCertificate(leaf.set(), own.getKey().name());
      Renewal.Leaf user = new Renewal.Leaf(leaf.set(), own.getValue().name());
      if (own.getKey().equals(leaf)) {
        targets.add(Target.of(leaf.set(), own.getValue()));
        targets.addAll(isAdmin ? search(user, directory) : List.of());
      }
      if (isAdmin) {
        // Control planes replace this certificate, and a later search would find the replacements.
        users.remove(user);
      }
    }
    return targets;
  }

  private static List<Target> targetsByFile(String file, PkiDirectory directory)
      throws IOException {
    X509Certificate certificate = PkiFiles.certificate(Path.of(file));
    if (Certificates.isCa(certificate)) {
      throw new PkiException(
          file + ": is a CA and cannot be revoked: remove it from the trust bundles instead");
    }
    return TrustedCaSets.of(directory).signerOf(certificate).stream()
        .map(set -> Target.of(set, IssuedCertificate.of(certificate)))
        .toList();
  }

  /**
   * Returns the certificates of this host's components. A damaged one must not stop a revocation.
   */
  private Map<Renewal.Leaf, IssuedCertificate> inUse(CertificateSet set, PkiDirectory directory)
      throws IOException {
    Map<Renewal.Leaf, IssuedCertificate> all = new LinkedHashMap<>();
    for (Renewal.Leaf leaf : new Renewal(directory, InstantSource.system()).all()) {
      try {
        if (leaf.set() == set) {
          Path file = directory.certificate(set, leaf.name());
          all.put(leaf, IssuedCertificate.of(PkiFiles.certificate(file)));
        }
      } catch (PkiException damaged) {
        warnings.add("warning: " + damaged.getMessage());
      }
    }
    return all;
  }

  /** Returns a user's certificates. An unreachable cluster does not stop their local revocation. */
  private List<Target> search(Renewal.Leaf user, PkiDirectory directory) throws IOException {
    List<IssuedCertificate> all =
        new ArrayList<>(IssuedCertificate.read(directory, user.set(), Instant.now()));
    try {
      all.addAll(cluster().issued(directory, user.set()));
    } catch (IOException unreachable) {
      problems.add(String.valueOf(unreachable.getMessage()));
    }
    return all.stream()
        .filter(one -> one.name().equals(user.name()))
        .map(one -> Target.of(user.set(), one))
        .toList();
  }

  private ClusterAccess cluster() {
    return KubeconfigOptions.cluster(spec);
  }

  /** Replaces the targets that this host's components use. */
  private void renewFirst(Set<Target> targets, PkiDirectory directory)
      throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    Renewal renewal = new Renewal(directory, InstantSource.system());
    boolean renewed = false;
    for (CertificateSet set : sets(targets)) {
      List<BigInteger> serials = serials(targets, set);
      for (Map.Entry<Renewal.Leaf, IssuedCertificate> own : inUse(set, directory).entrySet()) {
        if (serials.contains(own.getValue().serial())) {
          String until = PkiCliFormats.formatTime(renewal.renew(own.getKey()));
          out.println(own.getKey() + ": replaced, valid until " + until);
          renewed = true;
        }
      }
    }
    warnings.forEach(out::println);
    if (renewed) {
      out.flush();
      Thread.sleep(RELOAD_DELAY);
    }
  }

  private static List<CertificateSet> sets(Set<Target> targets) {
    return targets.stream().map(Target::set).distinct().toList();
  }

  private static List<BigInteger> serials(Set<Target> targets, CertificateSet set) {
    return targets.stream().filter(one -> one.set == set).map(Target::serial).toList();
  }

  /** Writes the CRLs, and waits until they are enforced. */
  private void revoke(Set<Target> targets, PkiDirectory directory)
      throws IOException, InterruptedException {
    List<CertificateSet> sets = sets(targets);
    for (CertificateSet set : sets) {
      new CrlStore(directory).revoke(set, serials(targets, set), Instant.now());
    }
    PrintWriter out = spec.commandLine().getOut();
    for (Target target : targets) {
      String certificate = "%s (serial %s)".formatted(target.name, target.serial.toString(16));
      if (isFromAnotherTrustedCa(target, directory)) {
        problems.add(
            "%s is from %s, whose key is not here: stop trusting that CA, as the last phase of a rotation does"
                .formatted(certificate, target.issuer));
      } else {
        out.println(target.set.directory() + ": revoked " + certificate);
      }
    }
    out.flush();
    for (CertificateSet set : sets) {
      try {
        cluster().awaitRevocation(directory, set, users.stream().anyMatch(one -> one.set() == set));
      } catch (IOException unconfirmed) {
        problems.add(String.valueOf(unconfirmed.getMessage()));
      }
    }
  }

  /** A CRL applies only to certificates whose issuer has the name of the CRL's issuer. */
  private static boolean isFromAnotherTrustedCa(Target target, PkiDirectory directory)
      throws IOException {
    CaStore cas = new CaStore(directory);
    Predicate<X509Certificate> isIssuer =
        ca -> ca.getSubjectX500Principal().getName().equals(target.issuer);
    return cas.bundle(target.set).stream().anyMatch(isIssuer)
        && cas.signer(target.set).filter(isIssuer).isEmpty();
  }
}
