package kontiki.pki.ca;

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
final class RevokeCommand implements Callable<Integer> {
  /** The time within which running components reload a renewed certificate. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiCommand.Place place = new PkiCommand.Place();

  @Parameters(
      paramLabel = "SET/NAME|FILE|SET",
      arity = "1..*",
      description = "A name from 'kontiki pki list', a certificate file, or a set with --serial.")
  private List<String> what = List.of();

  @Option(
      names = "--serial",
      paramLabel = "HEX",
      description = "Serial number of a certificate in the set.")
  private String serial = "";

  /** A certificate to revoke. */
  private record Target(CertificateSet set, BigInteger serial, String name) {
    static Target of(CertificateSet set, X509Certificate certificate) {
      return new Target(set, certificate.getSerialNumber(), Holder.of(certificate).toString());
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Instant now = InstantSource.system().instant();
    PkiDirectory directory = PkiDirectory.open(place.path());
    List<Target> targets = new ArrayList<>();
    List<Renewal.Leaf> own = new ArrayList<>();
    if (!serial.isEmpty()) {
      targets.add(numbered());
    } else {
      for (String one : what) {
        find(one, directory, now, targets, own);
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    replace(own, directory, out);
    RevocationRegister register = new RevocationRegister(directory);
    for (Target target : targets) {
      register.revoke(target.set, List.of(target.serial), now);
      out.printf(
          "%s: revoked %s (serial %s)%n",
          target.set.directory(), target.name, target.serial.toString(16));
    }
    return 0;
  }

  private Target numbered() {
    Optional<CertificateSet> set = CertificateSet.named(what.getFirst());
    if (what.size() != 1 || set.isEmpty() || !serial.matches("[0-9a-fA-F]{1,40}")) {
      throw new ParameterException(
          spec.commandLine(),
          "--serial takes one hexadecimal number and one set: revoke apiserver --serial 8f2c");
    }
    return new Target(set.get(), new BigInteger(serial, 16), "certificate");
  }

  /**
   * Adds the certificates that an argument refers to, and records those that the cluster itself
   * uses.
   */
  private void find(
      String one, PkiDirectory directory, Instant now, List<Target> targets, List<Renewal.Leaf> own)
      throws IOException {
    int before = targets.size();
    Optional<Renewal.Leaf> leaf = Renewal.Leaf.parse(one);
    if (leaf.isPresent()) {
      CertificateSet set = leaf.get().set();
      String name = leaf.get().name();
      Path file = directory.certificate(set, name);
      if (Files.exists(file) && !name.equals("ca")) {
        targets.add(Target.of(set, certificate(file)));
        own.add(leaf.get());
      }
      new IssuedCertificates(directory)
          .all(set, now).stream()
              .filter(issued -> Holder.of(issued).name().equals(name))
              .forEach(issued -> targets.add(Target.of(set, issued)));
    } else {
      X509Certificate certificate = certificate(Path.of(one));
      if (Chains.isAuthority(certificate)) {
        throw new PkiException(
            one + ": is a CA and cannot be revoked: remove it from the trust bundles instead");
      }
      KnownSets.of(directory)
          .signerOf(certificate)
          .ifPresent(set -> targets.add(Target.of(set, certificate)));
    }
    if (targets.size() == before) {
      throw new PkiException(
          one + ": not issued by any CA in " + place.path() + ": see 'pki list'");
    }
  }

  private static void replace(List<Renewal.Leaf> own, PkiDirectory directory, PrintWriter out)
      throws InterruptedException {
    Renewal renewal = new Renewal(directory, InstantSource.system());
    for (Renewal.Leaf leaf : own) {
      out.println(leaf + ": replaced, valid until " + Options.time(renewal.renew(leaf)));
    }
    if (!own.isEmpty()) {
      out.flush();
      Thread.sleep(SETTLING);
    }
  }

  private static X509Certificate certificate(Path file) throws IOException {
    return Pem.certificates(PkiFiles.read(file), file.toString()).getFirst();
  }
}
