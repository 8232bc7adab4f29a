package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Watch;
import kontiki.orchestrator.client.WatchEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests an HPA on a full control plane: the controllers may read and write the scale, read the
 * metrics and write the status. There is no kubelet, so no metric has a value.
 */
@ExtendWith(SharedControlPlaneExtension.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("long")
class AutoscalerTest {
  private static final String NAMESPACE = "scaled";
  private static final int WATCH_SECONDS = 120;

  @Test
  void scalesThroughTheApiServer(TestControlPlane cluster) throws Exception {
    try (ApiClient admin = cluster.admin()) {
      Namespace namespace =
          new NamespaceBuilder().withNewMetadata().withName(NAMESPACE).endMetadata().build();
      assertThat(admin.resource(Namespace.class).create(namespace)).isNotNull();
      Resource<Deployment> deployments = admin.resource(Deployment.class).inNamespace(NAMESPACE);
      assertThat(deployments.create(deployment())).isNotNull();
      Resource<HorizontalPodAutoscaler> autoscalers =
          admin.resource(HorizontalPodAutoscaler.class).inNamespace(NAMESPACE);
      HorizontalPodAutoscaler made = autoscalers.create(autoscaler());

      HorizontalPodAutoscaler scaled = await(autoscalers, made, "AbleToScale", "SucceededRescale");
      assertThat(scaled.getStatus().getDesiredReplicas()).isEqualTo(3);
      assertThat(deployments.get("web").getSpec().getReplicas()).isEqualTo(3);
      assertThat(await(autoscalers, scaled, "ScalingActive", "FailedGetResourceMetric"))
          .isNotNull();
    }
  }

  private static HorizontalPodAutoscaler await(
      Resource<HorizontalPodAutoscaler> autoscalers,
      HorizontalPodAutoscaler after,
      String condition,
      String reason) {
    String from = after.getMetadata().getResourceVersion();
    try (Watch<HorizontalPodAutoscaler> watch =
        autoscalers.watch(ListOptions.ALL.watchFrom(from, WATCH_SECONDS))) {
      for (WatchEvent<HorizontalPodAutoscaler> event = watch.next();
          event != null;
          event = watch.next()) {
        if (event.type() != WatchEvent.Type.BOOKMARK
            && hasCondition(event.object().getStatus(), condition, reason)) {
          return event.object();
        }
      }
    }
    throw new AssertionError("the autoscaler never reported " + reason);
  }

  private static boolean hasCondition(
      HorizontalPodAutoscalerStatus status, String condition, String reason) {
    return status != null
        && status.getConditions().stream()
            .anyMatch(each -> each.getType().equals(condition) && each.getReason().equals(reason));
  }

  private static HorizontalPodAutoscaler autoscaler() {
    return new HorizontalPodAutoscalerBuilder()
        .withNewMetadata()
        .withName("web")
        .withNamespace(NAMESPACE)
        .endMetadata()
        .withNewSpec()
        .withNewScaleTargetRef("apps/v1", "Deployment", "web")
        .withMinReplicas(3)
        .withMaxReplicas(5)
        .endSpec()
        .build();
  }

  private static Deployment deployment() {
    return new DeploymentBuilder()
        .withNewMetadata()
        .withName("web")
        .withNamespace(NAMESPACE)
        .endMetadata()
        .withNewSpec()
        .withReplicas(1)
        .withNewSelector()
        .addToMatchLabels("app", "web")
        .endSelector()
        .withNewTemplate()
        .withNewMetadata()
        .addToLabels("app", "web")
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("main")
        .withImage("kontiki/kubia")
        .endContainer()
        .endSpec()
        .endTemplate()
        .endSpec()
        .build();
  }
}
