package kontiki.orchestrator.controllers;

import static kontiki.orchestrator.controllers.OptionalFields.annotations;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.endpoint.EndpointsController;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limit of 1,000 addresses in Endpoints and in the slices that mirror them. */
class EndpointLimitSimulationTest {
  private static final String OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";

  private final SteppingClock clock = new SteppingClock();
  private final Random random = new Random(1);
  private final ApiClient client = new ApiClient(new MemoryApi(clock, random));
  private final ControllerSharedInformers cluster =
      new ControllerSharedInformers(new InformerSet(client, clock, random));
  private final ControllerContext context =
      new ControllerContext(
          client, cluster, _ -> new NoOpEvents(), clock, random, ControllerApiCallBatch.SEQUENTIAL);
  private final Resource<Pod> pods = client.resource(Pod.class).inNamespace("default");
  private int podCount;

  private static String ip(int number) {
    return "10.0.%d.%d".formatted(number / 250, number % 250 + 1);
  }

  private void addPods(int count, int port, String ready) {
    for (int i = 0; i < count; i++) {
      pods.create(
          ControllerSimulation.read(
              Pod.class,
              """
              {'metadata':{'name':'p%d','labels':{'app':'web'}},
               'spec':{'containers':[{'name':'c','ports':[{'name':'http','containerPort':%d}]}]},
               'status':{'podIP':'%s','conditions':[{'type':'Ready','status':'%s'}]}}
              """
                  .formatted(podCount, port, ip(podCount), ready)));
      podCount++;
    }
  }

  private WorkLoop<?> startEndpointsController() {
    client
        .resource(Service.class)
        .create(
            ControllerSimulation.read(
                Service.class,
                """
                {'metadata':{'name':'web','namespace':'default'},
                 'spec':{'selector':{'app':'web'},'ports':[{'port':80,'targetPort':'http'}]}}
                """));
    return new EndpointsController(context).loops().getFirst();
  }

  private Endpoints sync(WorkLoop<?> loop) throws InterruptedException {
    do {
      for (Informer<?> informer : cluster.informers().all()) {
        boolean busy = true;
        while (busy) {
          busy = informer.poll();
        }
      }
    } while (loop.step());
    return client.resource(Endpoints.class).inNamespace("default").get("web");
  }

  @Test
  void marksEndpointsOnlyWhileTheyAreTruncated() throws InterruptedException {
    WorkLoop<?> loop = startEndpointsController();
    addPods(1000, 8080, "True");
    assertThat(annotations(sync(loop))).isEmpty();

    addPods(1, 8080, "False");
    Endpoints truncated = sync(loop);
    assertThat(annotations(truncated)).containsEntry(OVER_CAPACITY, "truncated");
    assertThat(truncated.getSubsets().getFirst().getAddresses()).hasSize(1000);
    assertThat(truncated.getSubsets().getFirst().getNotReadyAddresses()).isEmpty();

    pods.delete("p1000", DeleteOptions.DEFAULT);
    assertThat(annotations(sync(loop))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"True, 800+0, 200+0", "False, 0+750, 250+0"})
  void truncatesSubsetsInProportionAndUnreadyAddressesFirst(
      String ready, String first, String second) throws InterruptedException {
    WorkLoop<?> loop = startEndpointsController();
    addPods(1000, 8080, ready);
    addPods(250, 9090, "True");
    assertThat(sync(loop).getSubsets())
        .extracting(one -> one.getAddresses().size() + "+" + one.getNotReadyAddresses().size())
        .containsExactlyInAnyOrder(first, second);
  }

  @Test
  void subsetsWithSamePortsShareLimitOfMirroredSlice() {
    ControllerSimulation sim = new ControllerSimulation(54);
    sim.create(Service.class, "{'metadata':{'name':'db'},'spec':{'ports':[{'port':80}]}}");
    List<String> addresses =
        IntStream.range(0, 1200).mapToObj(i -> "{'ip':'" + ip(i) + "'}").toList();
    sim.create(
        Endpoints.class,
        """
        {'metadata':{'name':'db'},
         'subsets':[{'ports':[{'port':80}],'notReadyAddresses':%s},{'ports':[{'port':80}],'addresses':%s}]}
        """
            .formatted(addresses.subList(0, 600), addresses.subList(600, 1200)));
    sim.settle(() -> true);
    assertThat(sim.in(EndpointSlice.class).listAll(ListOptions.ALL).items())
        .flatExtracting(EndpointSlice::getEndpoints)
        .hasSize(1000)
        .filteredOn(one -> one.getConditions().getReady())
        .hasSize(600);
    assertThat(sim.events).anyMatch(each -> each.startsWith("TooManyAddressesToMirror"));
  }
}
