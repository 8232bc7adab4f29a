package kontiki.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TlsSecretLoaderTest {
  private static final InstantSource CLOCK = InstantSource.system();

  private final ApiClient api = new ApiClient(new MemoryApi(CLOCK, new Random(1)));
  private final List<Informer<Secret>> informers = new ArrayList<>();
  private final SecretWatcher watcher =
      new SecretWatcher(
          api,
          CLOCK,
          informer -> {
            informers.add(informer);
            return informer;
          });
  private final TlsSecretLoader loader = new TlsSecretLoader(watcher, CLOCK);

  @AfterEach
  void stop() {
    loader.close();
  }

  private void create(String name, String type) {
    api.resource(Secret.class)
        .inNamespace("default")
        .create(
            new SecretBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("default")
                .endMetadata()
                .withType(type)
                .build());
  }

  @Test
  void loadsANewSecretAtOnceAndDropsAnUnusedOne() {
    create("web", "kubernetes.io/tls");
    create("opaque", "Opaque");

    assertThat(loader.find("default/web")).isPresent();
    for (String key : List.of("default/opaque", "default/missing", "default/web,type=Opaque")) {
      assertThat(loader.find(key)).isEmpty();
      assertThat(loader.whyUnknown(key)).isEmpty();
    }
    assertThat(informers).hasSize(3);
    assertThat(loader.endRound()).isFalse();

    loader.find("default/web");
    loader.endRound();
    assertThat(List.of("default/web", "default/opaque"))
        .filteredOn(key -> !watcher.start(key))
        .containsExactly("default/web");
  }

  @Test
  void aNamespaceOverItsLimitFailsAlone() {
    create("web", "kubernetes.io/tls");
    loader.load(
        IntStream.rangeClosed(0, TlsSecretLoader.MAX_PER_NAMESPACE)
            .mapToObj(i -> "many/s" + i)
            .toList());
    assertThat(informers).hasSize(TlsSecretLoader.MAX_PER_NAMESPACE);

    assertThat(new CertificateCache(CLOCK.instant(), loader).state("many/last").problem())
        .contains(
            "Secret many/last is not loaded: the routes may use at most 1000 TLS Secrets of a"
                + " namespace");
    assertThat(loader.find("default/web")).isPresent();
  }
}
