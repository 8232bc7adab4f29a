package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates PodTemplates, ControllerRevisions, IPAddresses and ServiceCIDRs. Stateless. */
final class MiscKindValidation {
  private MiscKindValidation() {}

  static void podTemplate(ValidatedObjectView object, @Nullable JsonObject old) {
    PodValidation.template(object.child("template"));
  }

  static void controllerRevision(ValidatedObjectView revision, @Nullable JsonObject old) {
    if (old == null && !revision.has("data")) {
      revision.required("data", "data is mandatory");
    } else if (old == null && !(revision.value("data") instanceof JsonObject)) {
      revision.required("data", "data must be a valid JSON object");
    }
    revision.notNegative("revision");
    if (old != null) {
      revision.checkImmutable("data", old);
    }
  }

  static void ipAddress(ValidatedObjectView address, @Nullable JsonObject old) {
    ValidatedObjectView spec = address.child("spec");
    if (spec.has("parentRef")) {
      ValidatedObjectView parent = spec.child("parentRef");
      parent.checkFormat("group", Names::dnsSubdomain);
      parent.requireFormat("resource", Names::pathSegment);
      parent.requireFormat("name", Names::pathSegment);
      parent.checkFormat("namespace", Names::pathSegment);
    } else {
      spec.required("parentRef", "");
    }
    if (old != null) {
      spec.checkImmutable("parentRef", old.objectOrEmpty("spec"));
    }
  }

  static void serviceCidr(ValidatedObjectView serviceCidr, @Nullable JsonObject old) {
    ValidatedObjectView spec = serviceCidr.child("spec");
    if (old == null) {
      cidrs(spec);
      return;
    }
    List<String> given = spec.strings("cidrs");
    List<String> before = old.objectOrEmpty("spec").strings("cidrs");
    boolean addsSecondCidr = before.size() == 1 && given.size() == 2;
    if (given.size() != before.size() && !addsSecondCidr) {
      spec.invalid("cidrs", given, ValidatedObjectView.IMMUTABLE);
      return;
    }
    for (int i = 0; i < before.size(); i++) {
      if (!given.get(i).equals(before.get(i))) {
        spec.invalid("cidrs[" + i + "]", given.get(i), ValidatedObjectView.IMMUTABLE);
      }
    }
    if (addsSecondCidr) {
      cidrs(spec);
    }
  }

  /** Checks that there is one CIDR, or one per IP family. */
  private static void cidrs(ValidatedObjectView spec) {
    List<String> cidrs = spec.strings("cidrs");
    if (cidrs.isEmpty()) {
      spec.required("cidrs", "at least one CIDR required");
      return;
    }
    if (cidrs.size() > 2) {
      spec.invalid("cidrs", spec.fields(), "may only hold up to 2 values");
      return;
    }
    spec.checkEachFormat("cidrs", IpValidation::canonicalCidr);
    if (cidrs.size() == 2
        && cidrs.stream().allMatch(IpAddresses::isCidr)
        && cidrs.getFirst().contains(":") == cidrs.getLast().contains(":")) {
      spec.invalid(
          "cidrs",
          cidrs,
          "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and"
              + " 2001:db8::/64");
    }
  }
}
