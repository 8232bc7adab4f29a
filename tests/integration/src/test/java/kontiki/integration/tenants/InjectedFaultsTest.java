package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the isolation property detects each kind of fault injected into a planner. */
@Tag("long")
class InjectedFaultsTest {
  @TempDir Path directory;

  @Test
  void findsExceptionOnValidInput() {
    assertFinds(
        "the planner failed", spec -> spec.getPorts().getFirst().getTargetPort().getIntVal() > 0);
  }

  @Test
  void findsMemoryGrowthControlledByTenant() {
    assertFinds("allocated bytes", spec -> new byte[spec.getPorts().size() << 20].length > 0);
  }

  @Test
  void findsChangeToOtherNamespace() {
    assertFinds(
        "the other namespace's result", spec -> spec.getExternalIPs().contains("10.96.0.2"));
  }

  /**
   * The fault receives the tenant's Service, and its return value is used as the bystander's
   * result.
   */
  private void assertFinds(String message, Function<ServiceSpec, Object> fault) {
    NamespaceIsolationProperty property =
        new NamespaceIsolationProperty() {
          @Override
          String examples(String namespace) {
            return """
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              clusterIP: 10.96.0.%d
              externalIPs: [192.0.2.1]
              ports: [{name: http, port: 80, targetPort: 8080}]
            """
                .formatted(namespace.equals(TENANT) ? 3 : 2);
          }

          @Override
          long memoryBudgetBytes() {
            return 12 << 20;
          }

          @Override
          int attempts() {
            return 5000;
          }

          @Override
          Object plan(Snapshot objects) {
            return fault.apply(objects.of(Service.class).getFirst().getSpec());
          }
        };
    assertThatThrownBy(() -> property.noAcceptedObjectHurtsAnotherNamespace(directory))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(message)
        .hasMessageContaining("-Dseed=");
  }
}
