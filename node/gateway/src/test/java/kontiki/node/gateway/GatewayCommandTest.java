package kontiki.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.networking.v1.IngressClass;
import io.fabric8.kubernetes.api.model.networking.v1.IngressClassBuilder;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class GatewayCommandTest {
  @ParameterizedTest
  @EnumSource(names = {"LOST_REQUEST", "LOST_ANSWER", "SERVER_ERROR"})
  void retriesIngressClassCreationWhileApiServerIsUnavailable(MemoryApi.Fault fault) {
    MemoryApi server = new MemoryApi(InstantSource.system(), new Random(1));
    ApiClient api = new ApiClient(server);
    server.faults((method, path) -> fault);
    assertThat(GatewayCommand.ensureIngressClass(api, "kontiki", List.of())).isFalse();
    server.faults(MemoryApi.Faults.NONE);
    assertThat(GatewayCommand.ensureIngressClass(api, "kontiki", List.of())).isTrue();
    assertThat(api.resource(IngressClass.class).find("kontiki")).isPresent();
  }

  @Test
  void deletedIngressClassDoesNotComeBackAsDefaultBesideAnother() {
    ApiClient api = new ApiClient(new MemoryApi(InstantSource.system(), new Random(1)));
    Resource<IngressClass> classes = api.resource(IngressClass.class);
    assertThat(GatewayCommand.ensureIngressClass(api, "kontiki", List.of())).isTrue();
    assertThat(IngressClasses.isDefault(classes.get("kontiki"))).isTrue();
    classes.delete("kontiki", DeleteOptions.DEFAULT);
    IngressClass other =
        classes.create(
            new IngressClassBuilder()
                .withNewMetadata()
                .withName("other")
                .addToAnnotations(IngressClasses.DEFAULT, "true")
                .endMetadata()
                .build());

    assertThat(GatewayCommand.ensureIngressClass(api, "kontiki", List.of(other))).isTrue();

    assertThat(IngressClasses.isDefault(classes.get("kontiki"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--response-timeout", "--answer-timeout"})
  void acceptsBothNamesOfResponseTimeout(String flag) {
    var parsed = new CommandLine(new GatewayCommand()).parseArgs("--kubeconfig=k", flag, "7s");
    assertThat(parsed.matchedOptionValue("--response-timeout", Duration.ZERO)).hasSeconds(7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--publish-address=", "--publish-address= ", "--virtual-ip=,"})
  void refusesAnEmptySharedAddress(String flag) {
    GatewayCommand command =
        CommandLine.populateCommand(new GatewayCommand(), "--kubeconfig=unused", flag);
    assertThatThrownBy(command::checkFlags).hasMessageContaining("is empty");
  }
}
