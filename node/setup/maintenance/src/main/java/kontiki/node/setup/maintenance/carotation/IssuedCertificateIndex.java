package kontiki.node.setup.maintenance.carotation;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.IssuedCertificate;

/**
 * The certificates that all control planes have issued in one set, so that each can revoke them by
 * name, even after the issuing host is gone. They are in a ConfigMap, with the serial number as the
 * key, and the expiry time, the issuer and the name as the value's lines. Thread-safe.
 */
final class IssuedCertificateIndex {
  private static final Pattern ENTRY =
      Pattern.compile("([0-9a-f]{1,40})\n([0-9]{1,12})\n([^\n]*)\n(.*)", Pattern.DOTALL);

  private final Resource<ConfigMap> configMaps;
  private final String name;

  IssuedCertificateIndex(ApiClient api, CertificateSet set) {
    this.configMaps = api.resource(ConfigMap.class).inNamespace(ControlPlaneCaExchange.NAMESPACE);
    this.name = "kontiki-issued-" + set.directory();
  }

  List<IssuedCertificate> read() {
    return parse(data(configMaps.find(name)));
  }

  /**
   * Adds the certificates that are missing, and removes those that are no longer retained.
   *
   * @throws ApiException also if another control plane wrote first, or the ConfigMap is full
   */
  void add(List<IssuedCertificate> issued, Instant now) {
    Optional<ConfigMap> found = configMaps.find(name);
    Map<String, String> data = new TreeMap<>();
    Stream.concat(parse(data(found)).stream(), issued.stream())
        .filter(one -> one.isRetained(now))
        .forEach(one ->
            data.put(
                one.serial().toString(16),
                one.notAfter().getEpochSecond() + "\n" + one.issuer() + "\n" + one.name()));
    if (!data.equals(data(found))) {
      var _ =
          found.isPresent()
              ? configMaps.update(new ConfigMapBuilder(found.get()).withData(data).build())
              : configMaps.create(
                  new ConfigMapBuilder()
                      .withNewMetadata()
                      .withName(name)
                      .endMetadata()
                      .withData(data)
                      .build());
    }
  }

  private static Map<String, String> data(Optional<ConfigMap> found) {
    return found.map(ConfigMap::getData).orElse(Map.of());
  }

  /** Skips a damaged entry. The host that issued the certificate adds it again. */
  private static List<IssuedCertificate> parse(Map<String, String> data) {
    List<IssuedCertificate> all = new ArrayList<>();
    data.forEach((serial, value) -> {
      Matcher entry = ENTRY.matcher(serial + "\n" + value);
      if (entry.matches()) {
        Instant notAfter = Instant.ofEpochSecond(Long.parseLong(entry.group(2)));
        all.add(
            new IssuedCertificate(
                new BigInteger(entry.group(1), 16), entry.group(4), entry.group(3), notAfter));
      }
    });
    return all;
  }
}
