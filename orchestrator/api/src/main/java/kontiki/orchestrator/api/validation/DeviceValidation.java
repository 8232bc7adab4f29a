package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates ResourceClaims and ResourceClaimTemplates (pkg/apis/resource/validation). Stateless.
 */
final class DeviceValidation {
  private static final int REQUESTS_MAX = 32;
  private static final int ALTERNATIVES_MAX = 8;

  private DeviceValidation() {}

  static void claim(Part claim, @Nullable JsonObject old) {
    requests(claim.part("spec").part("devices"));
    if (old != null) {
      claim.same("spec", old);
    }
  }

  static void template(Part template, @Nullable JsonObject old) {
    requests(template.part("spec").part("spec").part("devices"));
    if (old != null) {
      template.same("spec", old);
    }
  }

  private static void requests(Part devices) {
    List<Part> requests = devices.parts("requests");
    devices.tooMany("requests", requests.size(), REQUESTS_MAX);
    for (Part request : requests) {
      request.presentAndFormed("name", Names::dnsLabel);
      boolean exact = request.has("exactly");
      List<Part> alternatives = request.parts("firstAvailable");
      if (exact && !alternatives.isEmpty()) {
        request.invalid(
            "", FieldError.OMITTED, "exactly one of `exactly` or `firstAvailable` is required");
      } else if (!exact && alternatives.isEmpty()) {
        request.required("", "exactly one of `exactly` or `firstAvailable` is required");
      }
      if (exact) {
        device(request.part("exactly"));
      }
      request.tooMany("firstAvailable", alternatives.size(), ALTERNATIVES_MAX);
      for (Part alternative : alternatives) {
        alternative.presentAndFormed("name", Names::dnsLabel);
        device(alternative);
      }
      Part.distinct(alternatives, "name");
    }
    Part.distinct(requests, "name");
  }

  private static void device(Part device) {
    device.presentAndFormed("deviceClassName", Names::dnsSubdomain);
    String mode = device.text("allocationMode");
    device.oneOf("allocationMode", List.of("All", "ExactCount"));
    long count = device.number("count", 0);
    if (mode.equals("ExactCount") && count <= 0) {
      device.invalid("count", count, "must be greater than zero");
    } else if (mode.equals("All") && count != 0) {
      device.invalid("count", count, "must not be specified when allocationMode is 'All'");
    }
  }
}
