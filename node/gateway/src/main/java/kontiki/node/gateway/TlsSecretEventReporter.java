package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.TlsSecretState;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Store;

/** Reports each problem of a TLS Secret once on each Ingress that uses it. Not thread-safe. */
final class TlsSecretEventReporter {
  private record Report(String uid, String problem) {}

  private final Events events;
  private Set<Report> reported = Set.of();

  TlsSecretEventReporter(Events events) {
    this.events = events;
  }

  /**
   * @param inUse the Secrets whose certificates are needed, as {@code namespace/name}
   */
  void report(
      List<Ingress> ingresses, Set<String> inUse, Function<String, TlsSecretState> secrets) {
    Set<Report> current = new HashSet<>();
    for (Ingress ingress : ingresses) {
      Stream.ofNullable(ingress.getSpec())
          .flatMap(spec -> spec.getTls().stream())
          .flatMap(tls -> Stream.ofNullable(tls.getSecretName()))
          .map(name -> Store.key(ingress.getMetadata().getNamespace(), name))
          .filter(inUse::contains)
          .flatMap(name -> secrets.apply(name).problem().stream())
          .forEach(problem -> {
            Report report = new Report(String.valueOf(ingress.getMetadata().getUid()), problem);
            if (current.add(report) && !reported.contains(report)) {
              events.warning(ingress, "InvalidCertificate", problem);
            }
          });
    }
    reported = current;
  }
}
