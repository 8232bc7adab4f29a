package kontiki.orchestrator.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;

/** One object that an informer cannot handle does not affect the others. */
class InformerIsolationTest {
  private static final String PATH = "/api/v1/namespaces/default/services";
  private static final String GOOD = "{'ports':[{'port':80}]}";
  private static final String BAD = "{'ports':[{'port':99999999999}]}";

  private final SteppingClock clock = new SteppingClock();
  private final MemoryApi api = new MemoryApi(clock, new Random(1));
  private final ApiClient client = new ApiClient(api);
  private final Informer<Service> informer =
      new Informer<>(client.resource(Service.class), ListOptions.ALL, clock, new Random(1));
  private final List<String> calls = new ArrayList<>();

  private final class Recorder implements ResourceHandler<Service> {
    @Override
    public void added(Service object) {
      calls.add("added " + object.getMetadata().getName());
    }

    @Override
    public void updated(Service old, Service object) {
      calls.add("updated " + object.getMetadata().getName());
    }

    @Override
    public void deleted(Service object) {
      calls.add("deleted " + object.getMetadata().getName());
    }

    @Override
    public void unreadable(UnreadableObject object) {
      calls.add("unreadable " + object.key());
    }
  }

  private void send(String method, String path, String name, String spec) {
    String json = "{'metadata':{'name':'%s'},'spec':%s}".formatted(name, spec).replace('\'', '"');
    client.send(ApiRequest.of(method, path, "application/json", json.getBytes(UTF_8)));
  }

  private void create(String name, String spec) {
    send("POST", PATH, name, spec);
  }

  private void update(String name, String spec) {
    send("PUT", PATH + "/" + name, name, spec);
  }

  private void drain() {
    for (int i = 0; i < 20; i++) {
      informer.poll();
      clock.advance(Duration.ofSeconds(5));
    }
  }

  @Test
  void undecodableItemDoesNotFailList() {
    create("a", GOOD);
    create("b", BAD);
    create("c", GOOD);
    informer.handler(new Recorder());
    drain();
    assertThat(informer.hasSynced()).isTrue();
    assertThat(calls).containsExactly("added a", "unreadable default/b", "added c");
    assertThat(informer.store().unreadable())
        .singleElement()
        .satisfies(object -> assertThat(object.metadata().getKind()).isEqualTo("Service"));
  }

  @Test
  void undecodableUpdateIsNotTreatedAsDeletion() {
    create("a", GOOD);
    informer.handler(new Recorder());
    drain();
    update("a", BAD);
    create("b", GOOD);
    drain();
    assertThat(calls).containsExactly("added a", "unreadable default/a", "added b");

    api.breakWatches();
    create("c", GOOD);
    api.compact();
    drain();
    assertThat(calls).contains("added c").doesNotContain("deleted a");
    assertThat(informer.store().get("default/a")).isPresent();

    update("a", GOOD);
    drain();
    assertThat(calls).endsWith("updated a");
    assertThat(informer.store().unreadable()).isEmpty();
  }

  @Test
  void observesDeletionOfUndecodableObject() {
    create("a", GOOD);
    informer.handler(new Recorder());
    drain();
    update("a", BAD);
    client.send(ApiRequest.of("DELETE", PATH + "/a", "application/json", "{}".getBytes(UTF_8)));
    drain();
    assertThat(calls).endsWith("deleted a");
    assertThat(informer.store().unreadable()).isEmpty();
  }

  @Test
  void keepsKeyThatResemblesManagedFields() {
    create("a", "{'x\\'managedFields':[1]}");
    drain();
    assertThat(informer.store().get("default/a").orElseThrow().getSpec().getAdditionalProperties())
        .containsOnlyKeys("x\"managedFields");
  }

  @Test
  void failingIndexOrHandlerDoesNotAffectOthers() {
    create("a", "{'ports':[]}");
    create("b", GOOD);
    Function<Service, List<String>> port =
        service -> List.of(service.getSpec().getPorts().getFirst().getPort().toString());
    informer
        .index("port", port)
        .handler(ResourceHandler.each(service -> calls.addAll(port.apply(service))))
        .handler(new Recorder());
    drain();
    assertThat(informer.hasSynced()).isTrue();
    assertThat(calls).containsExactly("added a", "80", "added b");
    assertThat(informer.store().byIndex("port", "80")).hasSize(1);
    assertThat(informer.store().inNamespace("default")).hasSize(2);
  }

  @Test
  void capsExtremelyLongDelay() {
    WorkQueue<String> queue = new WorkQueue<>(clock);
    queue.addAfter("a", Duration.ofDays(365_000));
    assertThat(queue.nextDue()).contains(clock.instant().plus(WorkQueue.MAX_WAIT));
  }
}
