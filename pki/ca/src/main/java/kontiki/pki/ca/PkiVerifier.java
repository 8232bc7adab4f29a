package kontiki.pki.ca;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a whole PKI directory and reports its problems, without changing it. Single-use; not
 * thread-safe.
 */
final class PkiVerifier {
  /** The name suffix of a kubelet's client certificate for the API server. */
  private static final String CLIENT = "-client";

  private final PkiDirectory directory;
  private final Instant now;
  private final List<String> defects = new ArrayList<>();

  /** The node name, if the directory belongs to a host without a control plane. */
  private final Optional<String> worker;

  private PkiVerifier(PkiDirectory directory, Instant now) throws IOException {
    this.directory = directory;
    this.now = now;
    this.worker = worker(directory);
  }

  /** Returns one line per problem, each starting with the file; empty if there are none. */
  static List<String> verify(PkiDirectory directory, Instant now) throws IOException {
    PkiVerifier verifier = new PkiVerifier(directory, now);
    for (CertificateSet set : CertificateSet.values()) {
      verifier.checkSet(set);
    }
    if (verifier.worker.isEmpty()) {
      verifier.checkServiceAccountKey();
    }
    return List.copyOf(verifier.defects);
  }

  /** A worker has its node's certificates, but no datastore sets and no service-account keys. */
  private static Optional<String> worker(PkiDirectory directory) throws IOException {
    boolean serves =
        Stream.of(
                directory.root().resolve(CertificateSet.STORE_PEER.directory()),
                directory.root().resolve(CertificateSet.STORE_CLIENT.directory()),
                directory.serviceAccountKey(),
                directory.serviceAccountPublicKey())
            .anyMatch(Files::exists);
    CertificateSet nodes = CertificateSet.API_SERVER_NODE;
    return serves || !Files.isDirectory(directory.root().resolve(nodes.directory()))
        ? Optional.empty()
        : names(directory, nodes).stream()
            .filter(name -> name.endsWith(CLIENT))
            .map(name -> name.substring(0, name.length() - CLIENT.length()))
            .findFirst();
  }

  /** Returns the names of the leaf certificates that the set must have. */
  private List<String> needed(CertificateSet set) {
    if (worker.isEmpty()) {
      return LeafPlan.alwaysThere(set);
    }
    return set == CertificateSet.API_SERVER ? List.of() : List.of(worker.get());
  }

  /** Returns the sorted names of a set's leaves that have a certificate or a key. */
  static List<String> names(PkiDirectory directory, CertificateSet set) throws IOException {
    Set<String> names = new TreeSet<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory.root().resolve(set.directory()), "*.{crt,key}")) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        names.add(name.substring(0, name.length() - ".crt".length()));
      }
    }
    names.remove("ca");
    return List.copyOf(names);
  }

  private void checkSet(CertificateSet set) throws IOException {
    if (!Files.isDirectory(directory.root().resolve(set.directory()))) {
      if (worker.isPresent() && set != CertificateSet.API_SERVER) {
        return;
      }
      defects.add(directory.root().resolve(set.directory()) + ": the set is missing");
      return;
    }
    List<X509Certificate> authorities = checkAuthority(set);
    List<String> names = names(directory, set);
    List<X509CRL> lists = authorities.isEmpty() ? List.of() : revocations(set);
    for (String name : names) {
      checkLeaf(set, name, authorities, lists);
    }
    for (String needed : needed(set)) {
      if (!names.contains(needed)) {
        defects.add(directory.certificate(set, needed) + ": is missing");
      }
    }
  }

  private List<X509Certificate> checkAuthority(CertificateSet set) throws IOException {
    Path file = directory.authority(set);
    List<X509Certificate> bundle = certificates(file);
    for (X509Certificate authority : bundle) {
      if (!Chains.isAuthority(authority)) {
        defects.add(file + ": is not a CA: it is not allowed to sign certificates");
      }
      checkTime(file, authority);
    }
    Path keyFile = directory.authorityKey(set);
    if (!bundle.isEmpty() && Files.exists(keyFile)) {
      PrivateKey key = key(keyFile);
      if (key != null && bundle.stream().noneMatch(one -> Pem.matches(one, key))) {
        defects.add(keyFile + ": does not match " + file);
      }
    }
    return bundle;
  }

  private List<X509CRL> revocations(CertificateSet set) throws IOException {
    try {
      return new RevocationRegister(directory).lists(set);
    } catch (PkiException e) {
      defects.add(e.getMessage());
      return List.of();
    }
  }

  private void checkLeaf(
      CertificateSet set, String name, List<X509Certificate> authorities, List<X509CRL> lists)
      throws IOException {
    Path file = directory.certificate(set, name);
    List<X509Certificate> chain = certificates(file);
    Path keyFile = directory.key(set, name);
    PrivateKey key = key(keyFile);
    if (chain.isEmpty()) {
      return;
    }
    X509Certificate leaf = chain.getFirst();
    if (key != null && !Pem.matches(leaf, key)) {
      defects.add(keyFile + ": does not match " + file);
    }
    checkTime(file, leaf);
    if (!authorities.isEmpty()) {
      checkChain(file, chain, authorities);
    }
    Revocations.revoked(lists, leaf)
        .ifPresent(when ->
            defects.add(
                file + ": was revoked on " + when + ": replace it with `kontiki pki renew`"));
    LeafPlan.Use use = LeafPlan.use(set, name);
    if (!Chains.purposes(leaf).equals(Chains.purposes(use))) {
      defects.add(file + ": its extended key usage is not that of a " + use.text());
    }
    if (use.server && Chains.sans(leaf).isEmpty()) {
      defects.add(file + ": has no subject alternative name: clients will reject it");
    }
  }

  /** Validates at the certificate's own expiry time, because expiry is reported separately. */
  private void checkChain(
      Path file, List<X509Certificate> chain, List<X509Certificate> authorities) {
    Instant end = chain.getFirst().getNotAfter().toInstant();
    Chains.broken(chain, authorities, end)
        .ifPresent(why -> defects.add(file + ": does not chain to the set's CA: " + why));
  }

  private void checkTime(Path file, X509Certificate certificate) {
    Chains.untimely(certificate, now).ifPresent(why -> defects.add(file + ": " + why));
  }

  private void checkServiceAccountKey() throws IOException {
    PrivateKey key = key(directory.serviceAccountKey());
    Path publicFile = directory.serviceAccountPublicKey();
    if (!Files.exists(publicFile)) {
      defects.add(publicFile + ": is missing");
    } else if (key != null) {
      try {
        PublicKey publicKey = Pem.publicKey(PkiFiles.read(publicFile), publicFile.toString());
        if (!Pem.matches(publicKey, key)) {
          defects.add(publicFile + ": does not match " + directory.serviceAccountKey());
        }
      } catch (PkiException e) {
        defects.add(e.getMessage());
      }
    }
  }

  private List<X509Certificate> certificates(Path file) throws IOException {
    if (!Files.exists(file)) {
      defects.add(file + ": is missing");
      return List.of();
    }
    try {
      return Pem.certificates(PkiFiles.read(file), file.toString());
    } catch (PkiException e) {
      defects.add(e.getMessage());
      return List.of();
    }
  }

  /** Also checks that only the owner can read the key. */
  private @Nullable PrivateKey key(Path file) throws IOException {
    if (!Files.exists(file)) {
      defects.add(file + ": is missing");
      return null;
    }
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
    if (!PosixFilePermissions.fromString("rw-------").containsAll(mode)) {
      defects.add(
          file
              + ": can be read by others ("
              + PosixFilePermissions.toString(mode)
              + "): chmod 600 it");
    }
    try {
      return Pem.privateKey(PkiFiles.read(file), file.toString());
    } catch (PkiException e) {
      defects.add(e.getMessage());
      return null;
    }
  }
}
