package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Renewal;
import kontiki.pki.ca.internal.files.CertificateNames;
import kontiki.pki.ca.internal.files.CertificateSetImporter;
import kontiki.pki.ca.internal.files.ImportedChain;
import kontiki.pki.ca.internal.files.Pkcs12PassphraseOption;
import kontiki.pki.ca.internal.inspect.PkiFileContents;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki import}. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Use your own CA for a set. Run this before 'kontiki pki init' creates one.",
      "Without its key, the CA is external: import each certificate that the set needs. Commands"
          + " that need to sign will fail.",
      "Files can be in PEM, DER, PKCS #7, PKCS #12 or JKS format, with the certificates in any"
          + " order."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # import the CA with its key, and sign on this host",
      "  kontiki pki import apiserver --authority chain.pem --key corp.key",
      "  # external CA: import only certificates, without the CA key",
      "  kontiki pki import store-peer --authority corp.crt",
      "  kontiki pki import store-peer/m1 --certificate m1.crt --key m1.key"
    })
public final class PkiImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Mixin private Pkcs12PassphraseOption passphraseOption = new Pkcs12PassphraseOption();

  @Parameters(paramLabel = "SET[/NAME]", description = "A certificate set, or a certificate in it.")
  private String target = "";

  @Option(
      names = "--authority",
      paramLabel = "FILE",
      description = "The CA certificate for SET, with its issuers up to the root.")
  private @Nullable Path caFile;

  @Option(
      names = "--certificate",
      paramLabel = "FILE",
      description = "The certificate for SET/NAME, with any intermediate CAs.")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The private key, unless it is in the certificate's file.")
  private @Nullable Path key;

  @Override
  public Integer call() throws IOException {
    Instant now = InstantSource.system().instant();
    PrintWriter out = spec.commandLine().getOut();
    Optional<CertificateSet> set = CertificateNames.parseSet(target);
    Optional<Renewal.Leaf> leaf = CertificateNames.parseLeaf(target);
    if (set.isPresent() && caFile != null && certificate == null) {
      Input input = read(caFile, now);
      new CertificateSetImporter(PkiDirectory.empty(dirOption.path()), set.get())
          .importCa(input.chain(), input.key(), now);
      out.println(
          target
              + ": imported CA "
              + input.chain().getFirst().getSubjectX500Principal().getName()
              + (input.key() == null
                  ? "; it is external, so this host cannot sign certificates"
                  : ""));
      printIssuers(input.chain(), out);
    } else if (leaf.isPresent() && certificate != null && caFile == null) {
      Input input = read(certificate, now);
      PrivateKey leafKey = input.key();
      if (leafKey == null) {
        throw new PkiException(certificate + ": contains no private key: add --key");
      }
      new CertificateSetImporter(PkiDirectory.open(dirOption.path()), leaf.get().set())
          .importCertificate(leaf.get().name(), input.chain(), leafKey, now);
      Instant notAfter = input.chain().getFirst().getNotAfter().toInstant();
      out.println(target + ": imported, valid until " + PkiCliFormats.formatTime(notAfter));
    } else {
      throw new ParameterException(
          spec.commandLine(),
          "specify either SET with --authority, or SET/NAME with --certificate");
    }
    return 0;
  }

  private static void printIssuers(List<X509Certificate> chain, PrintWriter out) {
    for (X509Certificate issuer : chain.subList(1, chain.size())) {
      out.printf(
          "its issuer %s is given to clients, and is not trusted for client certificates%n",
          issuer.getSubjectX500Principal().getName());
    }
    if (!CaChain.isRoot(chain.getLast())) {
      out.printf(
          "the chain lacks %s: clients such as Node.js need the root CA, so add it and import"
              + " again%n",
          chain.getLast().getIssuerX500Principal().getName());
    }
  }

  private record Input(List<X509Certificate> chain, @Nullable PrivateKey key) {}

  /** Reads the certificates and keys of both files, because either can have both. */
  private Input read(Path certificateFile, Instant now) throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    List<PrivateKey> keys = new ArrayList<>();
    for (Path file : Stream.of(certificateFile, key).filter(Objects::nonNull).distinct().toList()) {
      Supplier<char[]> passphrase = () -> passphraseOption.readExisting(file.toString());
      PkiFileContents contents =
          PkiFileContents.read(PkiFileContents.bytesOf(file), passphrase, file.toString());
      if (!contents.crls().isEmpty()) {
        throw new PkiException(
            file
                + ": contains a CRL, which is not imported: move it to ca.crl in the set's"
                + " directory");
      }
      if (file.equals(key) && contents.keys().isEmpty() && contents.encryptedKeys().isEmpty()) {
        throw new PkiException(file + ": contains no private key");
      }
      certificates.addAll(contents.certificates());
      keys.addAll(contents.keys());
      contents.encryptedKeys().forEach(one -> keys.add(one.decrypt(passphrase.get())));
    }
    return new Input(
        ImportedChain.of(certificates, keys, certificateFile.toString(), now),
        keys.isEmpty() ? null : keys.getFirst());
  }
}
