package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.device.ResourceClaims;

/** Evaluates the conditions that a driver must report before a pod is bound. Pure. */
final class BindingConditions {
  private BindingConditions() {}

  static boolean areMet(ResourceClaim claim) {
    return ResourceClaims.devices(claim).stream()
        .allMatch(
            device -> trueConditions(claim, device).containsAll(device.getBindingConditions()));
  }

  /** Returns whether a driver has reported a failure, or has not met the conditions in time. */
  static boolean haveFailed(ResourceClaim claim, Duration timeout, Instant now) {
    return (!areMet(claim) && !timeLeft(claim, timeout, now).isPositive())
        || ResourceClaims.devices(claim).stream()
            .anyMatch(device ->
                !Collections.disjoint(
                    trueConditions(claim, device), device.getBindingFailureConditions()));
  }

  static Duration timeLeft(ResourceClaim claim, Duration timeout, Instant now) {
    return ResourceClaims.allocation(claim)
        .flatMap(allocation -> Timestamps.parse(allocation.getAllocationTimestamp()))
        .map(start -> Duration.between(now, start.plus(timeout)))
        .orElse(timeout);
  }

  private static Set<String> trueConditions(
      ResourceClaim claim, DeviceRequestAllocationResult device) {
    return claim.getStatus().getDevices().stream()
        .filter(status ->
            device.getDriver().equals(status.getDriver())
                && device.getPool().equals(status.getPool())
                && device.getDevice().equals(status.getDevice())
                && Objects.equals(device.getShareID(), status.getShareID()))
        .flatMap(status -> status.getConditions().stream())
        .filter(condition -> "True".equals(condition.getStatus()))
        .map(condition -> condition.getType())
        .collect(Collectors.toSet());
  }
}
