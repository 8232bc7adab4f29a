package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Certificates;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import kontiki.pki.ca.internal.files.CertificateNames;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import kontiki.pki.ca.internal.x509.SubjectIdentity;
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
      "Servers that read the CRL next to the CA reject new connections within a second; open"
          + " connections continue. On other hosts, copy the CRL next to the CA bundle.",
      "A certificate that the cluster itself uses is renewed first, so the cluster keeps running."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # all certificates that 'kontiki pki issue' issued to alice",
      "  kontiki pki revoke apiserver/alice",
      "  # a certificate file, such as one from a CSR approved with kubectl",
      "  kontiki pki revoke eve.crt",
      "  # by the serial number that 'kontiki pki inspect' or a log shows",
      "  kontiki pki revoke apiserver --serial 8f2c41d09b7e6a35"
    })
public final class PkiRevokeCommand implements Callable<Integer> {
  /** The time within which running components reload a renewed certificate. */
  private static final Duration RELOAD_DELAY = Duration.ofSeconds(2);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Parameters(
      paramLabel = "SET/NAME|FILE|SET",
      arity = "1..*",
      description = "A name from 'kontiki pki list', a certificate file, or a set with --serial.")
  private List<String> arguments = List.of();

  @Option(
      names = "--serial",
      paramLabel = "HEX",
      description = "Serial number of a certificate in the set.")
  private @Nullable String serial;

  /** A certificate to revoke. */
  private record Target(CertificateSet set, BigInteger serial, String name) {
    static Target of(CertificateSet set, X509Certificate certificate) {
      return new Target(
          set, certificate.getSerialNumber(), SubjectIdentity.of(certificate).toString());
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Instant now = InstantSource.system().instant();
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    List<Target> targets = new ArrayList<>();
    List<Renewal.Leaf> clusterLeaves = new ArrayList<>();
    if (serial != null) {
      targets.add(targetBySerial(serial));
    } else {
      for (String argument : arguments) {
        addTargets(argument, directory, now, targets, clusterLeaves);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    renewFirst(clusterLeaves, directory, out);
    CrlStore crlStore = new CrlStore(directory);
    for (Target target : targets) {
      crlStore.revoke(target.set, List.of(target.serial), now);
      out.printf(
          "%s: revoked %s (serial %s)%n",
          target.set.directory(), target.name, target.serial.toString(16));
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
    return new Target(set.get(), new BigInteger(serial, 16), "certificate");
  }

  /** Adds the certificates that an argument refers to, and records those the cluster uses. */
  private void addTargets(
      String argument,
      PkiDirectory directory,
      Instant now,
      List<Target> targets,
      List<Renewal.Leaf> clusterLeaves)
      throws IOException {
    int before = targets.size();
    Optional<Renewal.Leaf> leaf = CertificateNames.parseLeaf(argument);
    if (leaf.isPresent()) {
      CertificateSet set = leaf.get().set();
      String name = leaf.get().name();
      Path file = directory.certificate(set, name);
      if (Files.exists(file) && !name.equals("ca")) {
        targets.add(Target.of(set, PkiFiles.certificate(file)));
        clusterLeaves.add(leaf.get());
      }
      new IssuedCertificateStore(directory)
          .unexpired(set, now).stream()
              .filter(issued -> SubjectIdentity.of(issued).name().equals(name))
              .forEach(issued -> targets.add(Target.of(set, issued)));
    } else {
      X509Certificate certificate = PkiFiles.certificate(Path.of(argument));
      if (Certificates.isCa(certificate)) {
        throw new PkiException(
            argument + ": is a CA and cannot be revoked: remove it from the trust bundles instead");
      }
      TrustedCaSets.of(directory)
          .signerOf(certificate)
          .ifPresent(set -> targets.add(Target.of(set, certificate)));
    }
    if (targets.size() == before) {
      throw new PkiException(
          argument + ": not issued by any CA in " + dirOption.path() + ": see 'pki list'");
    }
  }

  private static void renewFirst(
      List<Renewal.Leaf> clusterLeaves, PkiDirectory directory, PrintWriter out)
      throws InterruptedException {
    Renewal renewal = new Renewal(directory, InstantSource.system());
    for (Renewal.Leaf leaf : clusterLeaves) {
      out.println(
          leaf + ": replaced, valid until " + PkiCliFormats.formatTime(renewal.renew(leaf)));
    }
    if (!clusterLeaves.isEmpty()) {
      out.flush();
      Thread.sleep(RELOAD_DELAY);
    }
  }
}
