package kontiki.orchestrator.federation.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.federation.api.ServiceReport;
import kontiki.orchestrator.federation.api.StatusCondition;
import org.junit.jupiter.api.Test;

class ImportPlanTest {
  private static final String HTTP = "{name: http, protocol: TCP, port: 80}";

  private static JsonObject yaml(String text) {
    return Yaml.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {});
  }

  /** Cluster N has the pod CIDR 10.N.0.0/16, and a higher N has an older export. */
  private static ServiceReport report(int number, String ports, String... addresses) {
    String endpoints =
        Stream.of(addresses)
            .map("{addresses: [%s], nodeName: node}"::formatted)
            .collect(Collectors.joining(","));
    JsonObject entry =
        yaml(
            """
            {namespace: shop, name: web, created: '%1$d', ports: [%2$s],
             slices: [{name: s, addressType: IPv4, ports: [%2$s], endpoints: [%3$s]}]}
            """
                .formatted(9 - number, ports, endpoints));
    return ServiceReport.of(
            "c" + number, yaml("podCIDRs: [10.%d.0.0/16]".formatted(number)), new JsonObject())
        .withExports(List.of(entry), 10);
  }

  private static ImportPlan plan(ServiceReport... reports) {
    return new ImportPlan(MergedService.merge(List.of(reports)).values().iterator().next(), "c0");
  }

  private static List<JsonObject> endpoints(ImportPlan plan) {
    return plan.endpointSlices().stream()
        .flatMap(slice -> slice.objects("endpoints").stream())
        .toList();
  }

  @Test
  void importsOnlyEndpointsInTheExportersCidrs() {
    ImportPlan plan =
        plan(report(1, HTTP, "10.1.0.5", "10.2.0.5", "10.1.0.6, 10.2.0.6", "'a01::1'", "web", ""));
    assertThat(endpoints(plan)).containsExactly(yaml("addresses: [10.1.0.5]"));
    assertThat(plan.endpointsCondition().message()).contains("ignoring 5 ", "c1", "10.1.0.0/16");
  }

  @Test
  void conflictingPortsGetNoTraffic() {
    String admin = "{name: admin, protocol: TCP, port: 90}";
    ImportPlan plan =
        plan(
            report(1, "{protocol: TCP, port: 70}"),
            report(2, HTTP.replace("80", "81") + "," + admin),
            report(3, HTTP));
    assertThat(plan.merged().ports()).containsExactly(yaml(HTTP), yaml(admin));
    assertThat(plan.endpointSlices().stream().map(slice -> slice.objects("ports")))
        .containsExactly(List.of(yaml(HTTP)), List.of(yaml(admin)), List.of());
    assertThat(plan.merged().conflict().reason()).isEqualTo("PortConflict");
    assertThat(
            plan(report(1, HTTP + "," + admin), report(2, admin + "," + HTTP))
                .merged()
                .conflict()
                .status())
        .isEqualTo("False");
  }

  @Test
  void usesStaleEndpointsOnlyIfNoOthersAreReady() {
    ServiceReport stale = report(1, HTTP, "10.1.0.5");
    stale.spec().put("stale", true);
    assertThat(endpoints(plan(stale, report(2, HTTP))))
        .containsExactly(yaml("addresses: [10.1.0.5]"));
    assertThat(endpoints(plan(stale, report(2, HTTP, "10.2.0.5"))))
        .containsExactly(yaml("addresses: [10.2.0.5]"));
  }

  @Test
  void ignoresUnknownFieldsAndInvalidNames() {
    ServiceReport report = report(1, HTTP.replace("}", ", nodePort: 30000}"));
    JsonObject entry = report.exports().getFirst();
    entry.put("externalIPs", JsonArray.of("192.0.2.1")).put("type", "NodePort");
    assertThat(plan(report).derivedService()).isEqualTo(plan(report(1, HTTP)).derivedService());
    for (String field : List.of("name", "namespace")) {
      for (String value : Arrays.asList(null, "", " ", "../web")) {
        entry.put(field, value);
        assertThat(MergedService.merge(List.of(report))).isEmpty();
      }
      entry.put(field, "web");
    }
  }

  @Test
  void onlyANewerReportWithdrawsExports() {
    ServiceReport stored = report(1, HTTP, "10.1.0.5");
    ServiceReport empty = ServiceReport.empty("c1");
    assertThat(stored.updatedBy(empty)).isEqualTo(stored);
    assertThat(stored.updatedBy(empty.withExports(List.of(), 9))).isEqualTo(stored);
    assertThat(stored.updatedBy(empty.withExports(stored.exports(), 11)))
        .as("CIDRs not accepted yet")
        .isEqualTo(stored);
    assertThat(stored.updatedBy(empty.withExports(List.of(), 11)).exports()).isEmpty();
  }

  @Test
  void refusesTheLargestExportWhenTheReportIsFull() {
    List<LocalExport> exports =
        Stream.of(600, 1, 500)
            .map(kib ->
                new LocalExport(
                    JsonObject.of("id", kib.toString()),
                    StatusCondition.of("Valid", true, "Valid", ""),
                    JsonObject.of("data", "x".repeat(kib * 1024))))
            .toList();
    assertThat(
            LocalExport.limitSize(exports).stream()
                .map(export -> export.object().stringOrEmpty("id") + " " + export.valid().reason()))
        .containsExactly("1 Valid", "500 Valid", "600 TooLarge");
  }
}
