package kontiki.node.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.node.cri.pb.RuntimeCondition;
import kontiki.node.cri.pb.RuntimeStatus;
import kontiki.node.cri.pb.StatusResponse;
import kontiki.node.kubelet.node.NodeStatusGenerator.RuntimeHealth;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeHealthTest {
  @ParameterizedTest
  @CsvSource({
    "RuntimeReady, false",
    "NetworkReady, false",
    "ContainerdHasNoDeprecationWarnings, true"
  })
  void onlyRequiredConditionsMakeNodeNotReady(String condition, boolean good) {
    StatusResponse response =
        StatusResponse.newBuilder()
            .setStatus(
                RuntimeStatus.newBuilder()
                    .addConditions(RuntimeCondition.newBuilder().setType(condition)))
            .build();
    assertThat(RuntimeHealth.of(response).isHealthy()).isEqualTo(good);
  }
}
