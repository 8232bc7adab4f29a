package kontiki.node.host.trust;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import kontiki.node.host.plane.SealedAuthorities;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the CAs, CA keys and revocations identical on all control planes through a Secret. The
 * Secret is encrypted with a key derived from the service account key, which only control planes
 * have. A control plane that has changed a set since the last agreement publishes it, and the
 * others adopt it. An interrupted exchange is safe to repeat. Not thread-safe.
 */
final class SharedAuthorities {
  static final String NAMESPACE = "kube-system";
  static final String NAME = "kontiki-authorities";

  private static final Logger LOG = LoggerFactory.getLogger(SharedAuthorities.class);
  private static final String HASH = "HmacSHA256";
  private static final byte[] PURPOSE = "kontiki authorities".getBytes(StandardCharsets.US_ASCII);

  private final PkiDirectory pki;
  private final Resource<Secret> secrets;
  private final InstantSource clock;

  SharedAuthorities(PkiDirectory pki, ApiClient api, InstantSource clock) {
    this.pki = pki;
    this.secrets = api.resource(Secret.class).inNamespace(NAMESPACE);
    this.clock = clock;
  }

  /**
   * The state of one exchange: the agreed files, the changes to publish, and whether any were
   * adopted.
   */
  private static final class Exchange {
    final Map<String, byte[]> files = new TreeMap<>();
    final List<AuthorityFiles> news = new ArrayList<>();
    boolean hasTaken;
  }

  /**
   * Runs one exchange.
   *
   * @return whether this host adopted a change
   * @throws ApiException if another control plane wrote first or the API server is unavailable;
   *     retry
   */
  boolean exchange() throws IOException {
    Optional<Secret> found = secrets.find(NAME);
    Map<CertificateSet, AuthorityFiles> theirs =
        found.isPresent() ? open(found.get()) : new EnumMap<>(CertificateSet.class);
    Exchange exchange = new Exchange();
    for (CertificateSet set : CertificateSet.values()) {
      AuthorityFiles agreed = compare(set, theirs.get(set), exchange);
      agreed
          .texts()
          .forEach((name, text) ->
              exchange.files.put(
                  set.directory() + "_" + name, text.getBytes(StandardCharsets.US_ASCII)));
    }
    if (!exchange.news.isEmpty()) {
      write(found, SealedAuthorities.seal(exchange.files, key()));
      exchange.news.forEach(one -> one.agree(pki));
      LOG.info("event=authorities-shared what={}", exchange.news);
    }
    return exchange.hasTaken;
  }

  /** Compares the local and published CAs of a set, and returns the version to use. */
  private AuthorityFiles compare(
      CertificateSet set, @Nullable AuthorityFiles there, Exchange exchange) {
    AuthorityFiles here = AuthorityFiles.read(pki, set);
    if (there != null && there.digest().equals(here.digest())) {
      here.agree(pki);
      return here;
    }
    if (there == null
        || there.digest().equals(AuthorityFiles.agreed(pki, set))
        || here.isNewerThan(there)) {
      exchange.news.add(here);
      return here;
    }
    there.adopt(pki, clock.instant());
    exchange.hasTaken = true;
    LOG.info("event=authority-taken-over what={}", there);
    return there;
  }

  private Map<CertificateSet, AuthorityFiles> open(Secret secret) throws IOException {
    Map<String, byte[]> files;
    try {
      files = SealedAuthorities.open(secret.getData(), key());
    } catch (IOException wrong) {
      throw new IOException(
          "the Secret "
              + NAME
              + " was not encrypted by a control plane of this cluster: delete it, and it will be"
              + " recreated",
          wrong);
    }
    Map<CertificateSet, AuthorityFiles> all = new EnumMap<>(CertificateSet.class);
    for (CertificateSet set : CertificateSet.values()) {
      String prefix = set.directory() + "_";
      Map<String, String> texts = new TreeMap<>();
      files.forEach((name, content) -> {
        if (name.startsWith(prefix)) {
          texts.put(
              name.substring(prefix.length()), new String(content, StandardCharsets.US_ASCII));
        }
      });
      AuthorityFiles one = new AuthorityFiles(set, texts);
      if (one.isPresent()) {
        all.put(set, one);
      }
    }
    return all;
  }

  /** Writes the Secret. Fails with a conflict if it has changed since it was read. */
  private void write(Optional<Secret> before, Map<String, String> sealed) {
    Secret unused =
        before.isPresent()
            ? secrets.update(new SecretBuilder(before.get()).withData(sealed).build())
            : secrets.create(
                new SecretBuilder()
                    .withNewMetadata()
                    .withName(NAME)
                    .withNamespace(NAMESPACE)
                    .endMetadata()
                    .withData(sealed)
                    .build());
  }

  private String key() throws IOException {
    Path file = pki.serviceAccountKey();
    byte[] secret = Pem.privateKey(Files.readString(file), file.toString()).getEncoded();
    try {
      Mac mac = Mac.getInstance(HASH);
      mac.init(new SecretKeySpec(secret, HASH));
      return HexFormat.of().formatHex(mac.doFinal(PURPOSE));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK does not support " + HASH, e);
    }
  }
}
