package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates ResourceClaims and their templates (pkg/apis/resource/validation). Stateless. */
final class ResourceClaimValidation {
  private static final int REQUESTS_MAX = 32;
  private static final int ALTERNATIVES_MAX = 8;

  private ResourceClaimValidation() {}

  static void claim(ValidatedObjectView claim, @Nullable JsonObject old) {
    requests(claim.child("spec").child("devices"));
    if (old != null) {
      claim.checkImmutable("spec", old);
    }
  }

  static void template(ValidatedObjectView template, @Nullable JsonObject old) {
    requests(template.child("spec").child("spec").child("devices"));
    if (old != null) {
      template.checkImmutable("spec", old);
    }
  }

  private static void requests(ValidatedObjectView devices) {
    List<ValidatedObjectView> requests = devices.children("requests");
    devices.tooMany("requests", requests.size(), REQUESTS_MAX);
    for (ValidatedObjectView request : requests) {
      request.requireFormat("name", Names::dnsLabel);
      boolean exact = request.has("exactly");
      List<ValidatedObjectView> alternatives = request.children("firstAvailable");
      if (exact && !alternatives.isEmpty()) {
        request.invalid(
            "", FieldError.OMITTED, "exactly one of `exactly` or `firstAvailable` is required");
      } else if (!exact && alternatives.isEmpty()) {
        request.required("", "exactly one of `exactly` or `firstAvailable` is required");
      }
      if (exact) {
        device(request.child("exactly"));
      }
      request.tooMany("firstAvailable", alternatives.size(), ALTERNATIVES_MAX);
      for (ValidatedObjectView alternative : alternatives) {
        alternative.requireFormat("name", Names::dnsLabel);
        device(alternative);
      }
      ValidatedObjectView.checkUnique(alternatives, "name");
    }
    ValidatedObjectView.checkUnique(requests, "name");
  }

  private static void device(ValidatedObjectView device) {
    device.requireFormat("deviceClassName", Names::dnsSubdomain);
    String mode = device.string("allocationMode");
    device.oneOf("allocationMode", List.of("All", "ExactCount"));
    long count = device.number("count", 0);
    if (mode.equals("ExactCount") && count <= 0) {
      device.invalid("count", count, "must be greater than zero");
    } else if (mode.equals("All") && count != 0) {
      device.invalid("count", count, "must not be specified when allocationMode is 'All'");
    }
  }
}
