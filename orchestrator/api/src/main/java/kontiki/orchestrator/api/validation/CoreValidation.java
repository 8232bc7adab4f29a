package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates kinds that have only a few rules: PodTemplate, ControllerRevision, IPAddress and
 * ServiceCIDR. Stateless.
 */
final class CoreValidation {
  private CoreValidation() {}

  static void podTemplate(Part object, @Nullable JsonObject old) {
    PodValidation.template(object.part("template"));
  }

  static void revision(Part revision, @Nullable JsonObject old) {
    if (!revision.has("data")) {
      revision.required("data", "data is mandatory");
    }
    revision.notNegative("revision");
    if (old != null) {
      revision.same("data", old);
    }
  }

  static void address(Part address, @Nullable JsonObject old) {
    Part spec = address.part("spec");
    if (!spec.has("parentRef")) {
      spec.required("parentRef", "");
      return;
    }
    Part parent = spec.part("parentRef");
    parent.formed("group", Names::dnsSubdomain);
    parent.presentAndFormed("resource", Names::pathSegment);
    parent.presentAndFormed("name", Names::pathSegment);
    parent.formed("namespace", Names::pathSegment);
    if (old != null) {
      spec.same("parentRef", Validation.part(old, "spec"));
    }
  }

  static void addressRange(Part range, @Nullable JsonObject old) {
    Part spec = range.part("spec");
    if (old == null) {
      ranges(spec);
      return;
    }
    List<String> given = spec.texts("cidrs");
    List<String> before = Validation.part(old, "spec").strings("cidrs");
    boolean gains = before.size() == 1 && given.size() == 2;
    if (given.size() != before.size() && !gains) {
      spec.invalid("cidrs", given, Part.IMMUTABLE);
      return;
    }
    for (int i = 0; i < before.size(); i++) {
      if (!given.get(i).equals(before.get(i))) {
        spec.invalid("cidrs[" + i + "]", given.get(i), Part.IMMUTABLE);
      }
    }
    if (gains) {
      ranges(spec);
    }
  }

  /** Checks that there is one CIDR, or one per IP family. */
  private static void ranges(Part spec) {
    List<String> ranges = spec.texts("cidrs");
    if (ranges.isEmpty()) {
      spec.required("cidrs", "at least one CIDR required");
      return;
    }
    if (ranges.size() > 2) {
      spec.invalid("cidrs", spec.fields(), "may only hold up to 2 values");
      return;
    }
    for (int i = 0; i < ranges.size(); i++) {
      if (!IpAddresses.isCidr(ranges.get(i))) {
        spec.invalid("cidrs[" + i + "]", ranges.get(i), NodeValidation.CIDR);
      }
    }
    if (ranges.size() == 2
        && ranges.stream().allMatch(IpAddresses::isCidr)
        && ranges.getFirst().contains(":") == ranges.getLast().contains(":")) {
      spec.invalid(
          "cidrs",
          ranges,
          "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and"
              + " 2001:db8::/64");
    }
  }
}
