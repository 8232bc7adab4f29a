package kontiki.node.proxy.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.node.proxy.network.PodNetworkPlan.Peer;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.Revocations;
import kontiki.pki.ca.SignedText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes and verifies the nodes' WireGuard public keys. Each key is stored in a Node annotation,
 * and is trusted only if it is signed with that node's node-to-node certificate. Write access to
 * the API server alone is therefore not enough to intercept traffic. Not thread-safe.
 */
public final class WireGuardKeys {
  /** The Node annotation that holds the public key, a space and the signature. */
  public static final String ANNOTATION = "kontiki.io/wireguard";

  /** 32 bytes in canonical Base64, and the space before the signature. */
  private static final Pattern SIGNED_KEY =
      Pattern.compile("([A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=) ");

  private static final Logger LOG = LoggerFactory.getLogger(WireGuardKeys.class);

  /** Writes the annotation of this node. */
  public interface Publisher {
    void publish(String annotation) throws IOException;
  }

  /** This node's node-to-node certificate files, and the CA bundle that verifies other nodes. */
  public record Identity(Path certificate, Path key, Path caFile) {}

  /** The instance for a node without credentials, which cannot sign a key. */
  public static final WireGuardKeys NONE =
      new WireGuardKeys(
          new Identity(Path.of(""), Path.of(""), Path.of("")), _ -> {}, InstantSource.system());

  private final Identity identity;
  private final Publisher publisher;
  private final InstantSource clock;
  private final Map<String, String> loggedProblems = new HashMap<>();
  private Map<Peer, Instant> validUntil = new HashMap<>();
  private String verifiedWith = "";

  public WireGuardKeys(Identity identity, Publisher publisher, InstantSource clock) {
    this.identity = identity;
    this.publisher = publisher;
    this.clock = clock;
  }

  /** Publishes this node's key, unless the current annotation already has it. */
  void publish(String node, String annotation, String key) throws IOException {
    if (this == NONE) {
      throw new IOException(
          "the pod network 'encrypted' needs --node-cert-file, --node-key-file, --node-ca-file and"
              + " --node-kubeconfig");
    }
    if (!Files.exists(identity.certificate())) {
      throw new IOException(
          "this node has no node-to-node certificate ("
              + identity.certificate()
              + "), so other nodes would not trust its key: rejoin the node to the cluster");
    }
    // A signature made with an older certificate would expire with that certificate.
    if (!verifiedKey(node, annotation).equals(Optional.of(key))
        || !annotation.contains(" " + SignedText.signaturePrefix(identity.certificate()))) {
      String signature =
          SignedText.sign(signedMessage(node, key), identity.certificate(), identity.key());
      publisher.publish(key + " " + signature);
      LOG.info("published this node's WireGuard key: key={}", key);
    }
  }

  /** Returns a value that changes whenever this node's certificate, CA bundle or CRL changes. */
  String credentials() throws IOException {
    StringBuilder text = new StringBuilder();
    Path caFile = identity.caFile();
    for (Path file : List.of(identity.certificate(), caFile, Revocations.crlFile(caFile))) {
      if (Files.isRegularFile(file)) {
        text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return text.toString();
  }

  /**
   * Returns the keys of the peers whose signatures are valid, and logs why the others are not. A
   * valid signature is checked again when its certificate expires or the credentials change.
   */
  Map<Peer, String> peerKeys(Collection<Peer> peers) throws IOException {
    String credentials = credentials();
    Map<Peer, Instant> before = credentials.equals(verifiedWith) ? validUntil : Map.of();
    verifiedWith = credentials;
    validUntil = new HashMap<>();
    Map<Peer, String> keys = new HashMap<>();
    for (Peer peer : peers) {
      Instant until = before.get(peer);
      boolean isKnown = until != null && clock.instant().isBefore(until);
      Optional<String> key =
          isKnown ? claimedKey(peer.key()) : verifiedKey(peer.node(), peer.key());
      if (key.isPresent()) {
        keys.put(peer, key.get());
        validUntil.put(peer, isKnown ? until : SignedText.expiry(signature(peer.key())));
      }
    }
    loggedProblems.keySet().retainAll(peers.stream().map(Peer::node).collect(Collectors.toSet()));
    return keys;
  }

  private static String signature(String annotation) {
    return annotation.substring(annotation.indexOf(' ') + 1);
  }

  /** Returns an annotation's unverified public key, or empty if none is in WireGuard's format. */
  public static Optional<String> claimedKey(String annotation) {
    Matcher matcher = SIGNED_KEY.matcher(annotation);
    return matcher.lookingAt() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  private Optional<String> verifiedKey(String node, String annotation) {
    Optional<String> claimed = claimedKey(annotation);
    if (claimed.isEmpty()) {
      return Optional.empty();
    }
    String key = claimed.get();
    String problem;
    try {
      String signer =
          SignedText.verify(
              signedMessage(node, key), signature(annotation), identity.caFile(), clock.instant());
      if (signer.equals(node)) {
        loggedProblems.remove(node);
        return Optional.of(key);
      }
      problem = "it is signed by " + signer;
    } catch (PkiException | IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    if (!problem.equals(loggedProblems.put(node, problem))) {
      LOG.warn("ignoring the untrusted WireGuard key of a node: node={} reason={}", node, problem);
    }
    return Optional.empty();
  }

  private static String signedMessage(String node, String key) {
    return "wireguard key of node " + node + ": " + key;
  }
}
