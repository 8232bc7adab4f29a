package kontiki.node.host.doctor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import kontiki.base.tls.InsecureTrustManager;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.pki.ca.Pem;

/** Builds TLS contexts that trust the same registry certificates as containerd. */
final class RegistryTls {

  /** The system CA bundles of Debian, Fedora and openSUSE. */
  private static final List<String> SYSTEM_BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem");

  private RegistryTls() {}

  /** Trusts the system's CAs, those in the PEM text, and those in the registry's directory. */
  static SSLContext trusting(String pem, Path directory)
      throws IOException, GeneralSecurityException {
    List<Path> files = new ArrayList<>(files(directory, ".crt"));
    SYSTEM_BUNDLES.stream().map(Path::of).filter(Files::exists).limit(1).forEach(files::add);
    List<X509Certificate> cas = new ArrayList<>();
    for (Path file : files) {
      cas.addAll(
          Pem.certificates(Files.readString(file, StandardCharsets.ISO_8859_1), file.toString()));
    }
    if (!pem.isEmpty()) {
      cas.addAll(Pem.certificates(pem, "the registry's CA"));
    }
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate ca : cas) {
      store.setCertificateEntry("ca" + store.size(), ca);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    return context(trust.getTrustManagers());
  }

  /** Skips verification, for a registry declared with {@code --insecure-registry}. */
  static SSLContext insecure() throws GeneralSecurityException {
    return context(new InsecureTrustManager());
  }

  private static SSLContext context(TrustManager... trust) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust, null);
    return context;
  }

  static List<Path> files(Path directory, String suffix) throws IOException {
    return DirectoryTrees.list(directory).stream()
        .filter(file -> file.toString().endsWith(suffix))
        .toList();
  }
}
