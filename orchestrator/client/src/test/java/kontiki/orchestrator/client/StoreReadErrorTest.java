package kontiki.orchestrator.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the start of controllers while the API server cannot list a kind. */
class StoreReadErrorTest {
  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final Set<String> unreadable = new HashSet<>();
  private final InformerSet informers =
      new InformerSet(new ApiClient(new Server()), clock, new Random(1));

  private final class Server implements ApiTransport {
    @Override
    public Answer send(ApiRequest request) throws IOException {
      return unreadable.stream().anyMatch(request.path()::contains)
          ? new StoreReadError()
          : api.send(request);
    }

    @Override
    public String server() {
      return api.server();
    }

    @Override
    public void close() {}
  }

  private record StoreReadError() implements ApiTransport.Answer {
    @Override
    public int status() {
      return 500;
    }

    @Override
    public @Nullable String header(String name) {
      return null;
    }

    @Override
    public InputStream body() {
      String status = "{\"kind\":\"Status\",\"code\":500,\"reason\":\"StoreReadError\"}";
      return new ByteArrayInputStream(status.getBytes(UTF_8));
    }

    @Override
    public void close() {}
  }

  private void pollInformers() {
    clock.advance(Duration.ofMinutes(1));
    informers.all().forEach(Informer::poll);
  }

  @Test
  void onlyTheLoopsThatReadTheKindWaitForIt() throws Exception {
    Store<ConfigMap> configMaps = informers.add(ConfigMap.class).store();
    Store<Service> services = informers.add(Service.class).store();
    List<String> reconciled = new ArrayList<>();
    WorkLoop<String> loop =
        new WorkLoop<>(
            "test",
            new WorkQueue<>(clock),
            key -> {
              Store<?> store = key.equals("configmaps") ? configMaps : services;
              reconciled.add(key + "=" + store.list().size());
              return null;
            });
    unreadable.add("configmaps");
    pollInformers();
    assertThat(informers.awaitReadableKinds(Duration.ZERO)).isTrue();
    loop.queue().add("configmaps");
    loop.queue().add("services");

    assertThat(loop.step()).isTrue();
    assertThat(loop.step()).isTrue();
    assertThat(reconciled).containsExactly("services=0");

    unreadable.clear();
    pollInformers();
    assertThat(loop.step()).isTrue();
    assertThat(reconciled).containsExactly("services=0", "configmaps=0");
  }

  @Test
  void nothingStartsWithoutThePods() {
    informers.add(Pod.class);
    unreadable.add("pods");
    pollInformers();

    assertThat(informers.delayingStart()).containsExactly("pods");
  }
}
