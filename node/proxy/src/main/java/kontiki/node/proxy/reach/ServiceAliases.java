package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.node.proxy.dns.ServiceDnsTranslator;
import kontiki.orchestrator.objects.ComposeMetadata;

/** Finds the Service that has the alias in an absolute DNS name. */
final class ServiceAliases {
  private ServiceAliases() {}

  static Optional<Service> find(ClusterNetwork network, String name) {
    String suffix = ComposeMetadata.aliasDomain("", network.domain());
    Matcher parts = Pattern.compile("(.+)\\.([^.]+)" + Pattern.quote(suffix)).matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    return network.reader().list(Service.class, parts.group(2)).stream()
        .filter(service ->
            ServiceDnsTranslator.translate(service, List.of())
                .result()
                .filter(info -> info.aliases().contains(parts.group(1)))
                .isPresent())
        .findFirst();
  }
}
