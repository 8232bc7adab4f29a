package kontiki.orchestrator.apiserver.conformance;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the kinds whose conformance test only exercises every verb. */
@ExtendWith(ApiServerExtension.class)
class ApiOperationsTest {
  private static final String CONDITION =
      "'conditions':[{'type':'Patched','status':'False','reason':'PatchStatus',"
          + "'message':'by the test','lastTransitionTime':'2030-01-01T00:00:00Z'}]";

  private static final String POLICY =
      "'spec':{'matchConstraints':{'resourceRules':[{'apiGroups':['apps'],'apiVersions':['v1'],"
          + "'operations':['CREATE'],'resources':['deployments']}]},%s}";

  private static final String BINDING = "'spec':{'policyName':'replicalimit.example.com'%s}";

  private static final String JOB =
      "'template':{'spec':{'restartPolicy':'OnFailure',"
          + "'containers':[{'name':'c','image':'example.com/c:1'}]}}";

  @Test
  @DisplayName("API priority and fairness should support FlowSchema API operations")
  void flowSchemas(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "flowcontrol.apiserver.k8s.io/v1/flowschemas",
            "'spec':{'matchingPrecedence':10000,'priorityLevelConfiguration':{'name':'global-default'},"
                + "'distinguisherMethod':{'type':'ByUser'},'rules':[{"
                + "'subjects':[{'kind':'User','user':{'name':'example-e2e-non-existent'}}],"
                + "'nonResourceRules':[{'verbs':['get'],'nonResourceURLs':['*']}]}]}")
        .withObservedStatus()
        .withStatusOnly(
            "'conditions':[{'type':'Dangling','status':'False'},{'type':'E2E','status':'True'}]")
        .check(api);
  }

  @Test
  @DisplayName("API priority and fairness should support PriorityLevelConfiguration API operations")
  void priorityLevels(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
            "'spec':{'type':'Limited','limited':{'nominalConcurrencyShares':2,"
                + "'limitResponse':{'type':'Reject'}}}")
        .withStatusOnly(CONDITION)
        .check(api);
  }

  @Test
  @DisplayName("MutatingAdmissionPolicy should support MutatingAdmissionPolicy API operations")
  void mutatingPolicies(ApiFixture api) throws Exception {
    String mutations =
        "'reinvocationPolicy':'Never','mutations':[{'patchType':'ApplyConfiguration',"
            + "'applyConfiguration':{'expression':'Object{spec: Object.spec{replicas: 1}}'}}]";
    ApiOperationsCheck.of(
            "admissionregistration.k8s.io/v1/mutatingadmissionpolicies",
            POLICY.formatted(mutations))
        .check(api);
  }

  @Test
  @DisplayName(
      "MutatingAdmissionPolicy should support MutatingAdmissionPolicyBinding API operations")
  void mutatingPolicyBindings(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings",
            BINDING.formatted(""))
        .check(api);
  }

  @Test
  @DisplayName("ValidatingAdmissionPolicy should support ValidatingAdmissionPolicy API operations")
  void validatingPolicies(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "admissionregistration.k8s.io/v1/validatingadmissionpolicies",
            POLICY.formatted("'validations':[{'expression':'object.spec.replicas <= 100'}]"))
        .withStatusOnly(CONDITION)
        .withObservedStatus()
        .check(api);
  }

  @Test
  @DisplayName(
      "ValidatingAdmissionPolicy should support ValidatingAdmissionPolicyBinding API operations")
  void validatingPolicyBindings(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "admissionregistration.k8s.io/v1/validatingadmissionpolicybindings",
            BINDING.formatted(",'validationActions':['Deny']"))
        .check(api);
  }

  @Test
  @DisplayName("CronJob should support CronJob API operations")
  void cronJobs(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "batch/v1/cronjobs",
            "'spec':{'schedule':'*/1 * * * *','concurrencyPolicy':'Allow',"
                + "'jobTemplate':{'spec':{"
                + JOB
                + "}}}")
        .withStatus("'lastScheduleTime':'2030-01-01T00:00:00Z'")
        .check(api);
  }

  @Test
  @DisplayName("Certificates API should support CSR API operations")
  void certificateSigningRequests(ApiFixture api) throws Exception {
    TestCsrs.operations(api).check(api);
    TestCsrs.approve(api);
  }

  @Test
  @DisplayName("EndpointSlice should support creating EndpointSlice API operations")
  void endpointSlices(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "discovery.k8s.io/v1/endpointslices",
            "'addressType':'IPv4','endpoints':[{'addresses':['1.2.3.4'],'conditions':{'ready':true}}],"
                + "'ports':[{'name':'http','port':80}]")
        .check(api);
  }

  @Test
  @DisplayName("Ingress API should support creating Ingress API operations")
  void ingresses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "networking.k8s.io/v1/ingresses",
            "'spec':{'defaultBackend':{'service':{'name':'default-backend','port':{'number':80}}}}")
        .withStatus("'loadBalancer':{'ingress':[{'ip':'169.1.1.1'}]}")
        .check(api);
  }

  @Test
  @DisplayName("IngressClass API should support creating IngressClass API operations")
  void ingressClasses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "networking.k8s.io/v1/ingressclasses", "'spec':{'controller':'example.com/controller'}")
        .check(api);
  }

  @Test
  @DisplayName("ServiceCIDR and IPAddress API should support IPAddress API operations")
  void ipAddresses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "networking.k8s.io/v1/ipaddresses",
            "'spec':{'parentRef':{'group':'','resource':'services','namespace':'default','name':'a'}}")
        .named("192.168.2.1", "192.168.2.2", "192.168.2.3")
        .check(api);
  }

  @Test
  @DisplayName("ServiceCIDR and IPAddress API should support ServiceCIDR API operations")
  void serviceCidrs(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("networking.k8s.io/v1/servicecidrs", "'spec':{'cidrs':['10.51.0.0/24']}")
        .withStatusOnly(CONDITION)
        .check(api);
  }

  @Test
  @DisplayName("Lease lease API should be available")
  void leases(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "coordination.k8s.io/v1/leases",
            "'spec':{'holderIdentity':'holder','leaseDurationSeconds':30,'leaseTransitions':0,"
                + "'acquireTime':'2030-01-01T00:00:00.000000Z','renewTime':'2030-01-01T00:00:05.000000Z'}")
        .check(api);
  }

  @Test
  @DisplayName("RuntimeClass should support RuntimeClasses API operations")
  void runtimeClasses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("node.k8s.io/v1/runtimeclasses", "'handler':'conformance'").check(api);
  }

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 DeviceClass")
  void deviceClasses(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "resource.k8s.io/v1/deviceclasses",
            "'spec':{'selectors':[{'cel':{'expression':'device.driver == \\'example.com\\''}}]}")
        .check(api);
  }

  private static final String CLAIM =
      "'devices':{'requests':[{'name':'req','exactly':{'deviceClassName':'example.com'}}]}";

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 ResourceClaim")
  void resourceClaims(ApiFixture api) throws Exception {
    ApiOperationsCheck.of("resource.k8s.io/v1/resourceclaims", "'spec':{" + CLAIM + "}")
        .withStatusOnly("'allocation':{'devices':{}}")
        .check(api);
  }

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 ResourceClaimTemplate")
  void resourceClaimTemplates(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "resource.k8s.io/v1/resourceclaimtemplates", "'spec':{'spec':{" + CLAIM + "}}")
        .check(api);
  }

  @Test
  @DisplayName("[DRA] CRUD Tests resource.k8s.io/v1 ResourceSlice")
  void resourceSlices(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "resource.k8s.io/v1/resourceslices",
            "'spec':{'driver':'example.com','nodeName':'node-1','pool':{'name':'pool',"
                + "'generation':1,'resourceSliceCount':1},'devices':[{'name':'device-1'}]}")
        .check(api);
  }

  @Test
  @DisplayName("CSIStorageCapacity should support CSIStorageCapacities API operations")
  void storageCapacities(ApiFixture api) throws Exception {
    ApiOperationsCheck.of(
            "storage.k8s.io/v1/csistoragecapacities",
            "'storageClassName':'fast','capacity':'1Gi','nodeTopology':{'matchLabels':{'a':'b'}}")
        .check(api);
  }
}
