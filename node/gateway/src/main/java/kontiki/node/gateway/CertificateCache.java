package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.netty.handler.ssl.SslContext;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.ListenerGroup;
import kontiki.node.gateway.gatewayapi.TlsSecretState;
import kontiki.node.gateway.objects.IngressProblem;
import kontiki.node.gateway.objects.ObjectProblem;
import kontiki.node.gateway.route.GatewayClientCertPolicy;
import kontiki.node.gateway.route.HostPattern;
import kontiki.node.gateway.wire.SniCertificateSelector;
import kontiki.orchestrator.client.Store;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.SelfSignedCertificates;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the TLS contexts built from Secrets of type {@code kubernetes.io/tls}. A renewed Secret
 * takes effect at the next handshake. If it is invalid, the last valid version stays in use. Not
 * thread-safe.
 */
final class CertificateCache {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateCache.class);

  /** A valid version of a Secret, with one TLS context for each client certificate setting. */
  private record ValidKeyPair(
      SelfSignedCertificates.Pair pair, Map<GatewayClientCertPolicy, SslContext> contexts) {}

  private record Entry(
      String version, Optional<ValidKeyPair> lastValid, Optional<String> problem) {}

  /** Looks up Secrets by {@code namespace/name}. */
  interface Source {
    Optional<Secret> find(String key);

    /** Returns why a Secret that {@link #find} did not return may exist nevertheless. */
    default Optional<String> whyUnknown(String key) {
      return Optional.empty();
    }
  }

  private final SslContext fallback;
  private final Source secrets;
  private final Map<String, Entry> entries = new HashMap<>();
  private final Set<ListenerGroup.TlsSettings> used = new HashSet<>();

  /** Generates the untrusted fallback certificate for hosts that have no certificate. */
  CertificateCache(Instant now, Source secrets) {
    SelfSignedCertificates.Pair pair =
        SelfSignedCertificates.generate(
            CertificateSet.API_SERVER, List.of("no-certificate-for-this-host"), now);
    this.fallback =
        SniCertificateSelector.context(pair.certificates(), pair.key(), "fallback certificate");
    this.secrets = secrets;
  }

  /** Returns a selector that always chooses the fallback certificate. */
  SniCertificateSelector fallbackOnly() {
    return new SniCertificateSelector(fallback);
  }

  TlsSecretState state(String name) {
    Entry entry = entry(name);
    return new TlsSecretState(entry.lastValid.isPresent(), entry.problem);
  }

  /**
   * Returns the problems of the Secrets that were used since {@link #dropUnused}, on those that
   * exist and on the Ingresses that name them.
   */
  List<ObjectProblem> problems(List<Ingress> ingresses) {
    Map<String, IngressProblem> bySecret = new HashMap<>();
    List<ObjectProblem> all = new ArrayList<>();
    entries.forEach((name, entry) -> {
      if (entry.problem.isPresent() && used.contains(new ListenerGroup.TlsSettings(name))) {
        IngressProblem problem =
            new IngressProblem(IngressProblem.Reason.INVALID_CERTIFICATE, entry.problem.get());
        bySecret.put(name, problem);
        secrets.find(name).ifPresent(secret -> all.add(new ObjectProblem(secret, problem)));
      }
    });
    for (Ingress ingress : ingresses) {
      ingress.getSpec().getTls().stream()
          .flatMap(tls -> Stream.ofNullable(tls.getSecretName()))
          .map(name -> bySecret.get(Store.key(ingress.getMetadata().getNamespace(), name)))
          .filter(Objects::nonNull)
          .forEach(problem -> all.add(new ObjectProblem(ingress, problem)));
    }
    return all;
  }

  /**
   * Returns the certificate selector for a group of listeners and the given Ingress Secrets.
   *
   * @param ingressSecrets by host, as {@code namespace/name}
   */
  SniCertificateSelector selectorFor(ListenerGroup site, Map<HostPattern, String> ingressSecrets) {
    Map<String, SslContext> bySecret = new HashMap<>();
    for (String name : ingressSecrets.values()) {
      context(new ListenerGroup.TlsSettings(name))
          .ifPresent(context -> bySecret.put(name, context));
    }
    Map<HostPattern, String> usable = new HashMap<>(ingressSecrets);
    usable.values().retainAll(bySecret.keySet());
    Map<ListenerGroup.TlsSettings, SslContext> listenerContexts = new HashMap<>();
    for (ListenerGroup.TlsSettings settings : site.allTlsSettings()) {
      listenerContexts.put(
          settings, settings.secret().isEmpty() ? fallback : context(settings).orElse(fallback));
    }
    return fallbackOnly()
        .overriddenBy(name -> site.ingressSecret(name, usable).map(bySecret::get))
        .overriddenBy(name -> site.tlsSettings(name, usable).map(listenerContexts::get));
  }

  /** Evicts the entries that were not used since the last call. */
  void dropUnused() {
    entries.keySet().removeIf(name -> !used.contains(new ListenerGroup.TlsSettings(name)));
    entries.forEach((name, entry) ->
        entry.lastValid.ifPresent(valid ->
            valid
                .contexts
                .keySet()
                .removeIf(
                    clients -> !used.contains(new ListenerGroup.TlsSettings(name, clients)))));
    used.clear();
  }

  private Optional<SslContext> context(ListenerGroup.TlsSettings settings) {
    used.add(settings);
    try {
      return entry(settings.secret()).lastValid.map(valid -> context(valid, settings));
    } catch (PkiException unusable) {
      // The fallback context verifies no client certificates, so the listener rejects every
      // request.
      LOG.warn(
          "cannot use the client CAs secret={} reason=\"{}\"",
          settings.secret(),
          unusable.getMessage());
      return Optional.empty();
    }
  }

  private static SslContext context(ValidKeyPair valid, ListenerGroup.TlsSettings settings) {
    return valid.contexts.computeIfAbsent(
        settings.clients(),
        clients ->
            SniCertificateSelector.context(
                valid.pair.certificates(),
                valid.pair.key(),
                clients,
                "Secret " + settings.secret()));
  }

  private Entry entry(String name) {
    used.add(new ListenerGroup.TlsSettings(name));
    Optional<Secret> secret = secrets.find(name);
    Optional<String> unknown = secret.isEmpty() ? secrets.whyUnknown(name) : Optional.empty();
    String version =
        secret
            .map(one -> String.valueOf(one.getMetadata().getResourceVersion()))
            .or(() -> unknown)
            .orElse("");
    Entry before = entries.get(name);
    if (before != null && before.version.equals(version)) {
      return before;
    }
    Entry entry;
    try {
      entry = new Entry(version, Optional.of(read(name, secret)), Optional.empty());
      LOG.info("loaded certificate secret={}", name);
    } catch (RuntimeException invalid) {
      // Parsers throw many kinds of exception, and none may affect other Secrets.
      Optional<ValidKeyPair> last = before == null ? Optional.empty() : before.lastValid;
      String problem =
          unknown
                  .map(why -> "Secret " + name + " is not loaded: " + why)
                  .orElseGet(() -> describe(name, invalid))
              + (last.isPresent() ? "; its last valid certificate stays in use" : "");
      LOG.warn("invalid certificate secret={} reason=\"{}\"", name, problem);
      entry = new Entry(version, last, Optional.of(problem));
    }
    entries.put(name, entry);
    return entry;
  }

  /** Returns why a Secret cannot be used, without caching or logging anything. */
  static Optional<String> problem(String name, Optional<Secret> secret) {
    try {
      read(name, secret);
      return Optional.empty();
    } catch (RuntimeException invalid) {
      return Optional.of(describe(name, invalid));
    }
  }

  private static String describe(String name, RuntimeException invalid) {
    return invalid instanceof PkiException
        ? String.valueOf(invalid.getMessage())
        : "Secret " + name + " cannot be read: " + invalid.getClass().getSimpleName();
  }

  private static ValidKeyPair read(String name, Optional<Secret> found) {
    Secret secret =
        found.orElseThrow(() ->
            new PkiException(
                "Secret " + name + " does not exist, or its type is not kubernetes.io/tls"));
    ValidKeyPair valid =
        new ValidKeyPair(
            new SelfSignedCertificates.Pair(text(secret, "tls.crt"), text(secret, "tls.key")),
            new HashMap<>());
    context(valid, new ListenerGroup.TlsSettings(name));
    return valid;
  }

  private static String text(Secret secret, String key) {
    String data = secret.getData() == null ? "" : secret.getData().getOrDefault(key, "");
    return new String(Base64.getDecoder().decode(data), StandardCharsets.ISO_8859_1);
  }
}
