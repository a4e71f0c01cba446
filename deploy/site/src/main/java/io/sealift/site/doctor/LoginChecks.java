import io.sealift.network.Proxies;
import io.sealift.api.SitesJson.SiteAgentJson;
/**
 * Checks one login: the API, the access key, and the agents that it may use.
 *
 * @param followed the region that this login must reach, if that is known
 */
record LoginChecks(ClientSettings settings, Map<String, String> environment, Optional<RegionId> followed) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  List<CheckResult> run() throws IOException, InterruptedException {
    ApiClient client = new ApiClient(settings, TIMEOUT).withProxyOf(environment);
    Map<RegionId, List<SiteAgentJson>> sites = new TreeMap<>();
    new SavedSites(client, environment).known().ifPresent(known -> known.sites().forEach(site -> sites.put(site.region(), site.agents())));
    List<CheckResult> results = new ArrayList<>(api());
    List<AgentJson> agents = new ArrayList<>();
    String key = "access key " + settings.accessKey().id();
    if (results.stream().anyMatch(CheckResult::hasFailed)) {
      results.add(CheckResult.notChecked("login", key));
    } else {
      try {
        SitesJson answer = client.callWithin(TIMEOUT.multipliedBy(2), RegionApi.LIST_SITES);
        sites.clear();
        answer.sites().forEach(site -> sites.put(site.region(), site.agents()));
        results.add(CheckResult.ok("login", "%s works for account %s".formatted(key, answer.session().accountId())));
        agents.addAll(agents(client));
      } catch (IOException e) {
        results.add(e instanceof RestFailure refusal && refusal.is(Reason.STALE_DATE)
            ? CheckResult.failed("clock", refusal.reason(), "timedatectl set-ntp true")
            : CheckResult.failed("login", key + ": " + e.getMessage(), "check the address and the key, or run: sealift login"));
      }
    }
    boolean hasFailed = results.stream().anyMatch(CheckResult::hasFailed);
    Checklist list = new Checklist();
    followed.ifPresent(region -> sites.keySet().retainAll(Set.of(region)));
    sites.forEach((region, ofRegion) -> ofRegion.forEach(agent -> {
      boolean isNeeded = agent.endpoint().host().equals(settings.endpoint().getHost()) ? !hasFailed : sites.size() == 1;
      list.startAll("port", region + " at " + agent.endpoint(), () -> {
        List<CheckResult> lines = site(client, region, agent, agents);
        return isNeeded ? lines : optional(lines);
      });
    }));
    results.addAll(list.results());
    return results;
  }

  private List<CheckResult> api() throws IOException {
    URI url = settings.endpoint();
    Optional<SSLSocketFactory> tls = Optional.empty();
    if (url.getScheme().equals("https")) {
      // The call that follows judges the certificate, as every command does.
      tls = Optional.of(NetworkChecks.anyCertificate());
    }
    Dialer dialer = Dialer.of(url, new Proxies(environment));
    return NetworkChecks.along(dialer.ways().get(0), "the API", PortKind.API, tls);
  }

  private static List<AgentJson> agents(ApiClient client) throws IOException, InterruptedException {
    try {
      return client.callWithin(TIMEOUT, RegionApi.LIST_AGENTS).agents();
    } catch (RestFailure e) {
      // A key with a scope may not list them.
      return List.of();
    }
  }

  private List<CheckResult> site(ApiClient client, RegionId region, SiteAgentJson agent, List<AgentJson> listed) throws InterruptedException {
    String certificate;
    try {
      certificate = Site.certificateOf(region, agent, client);
    } catch (IOException e) {
      return NetworkChecks.explain("the control port of " + region, new PathCheck(agent.endpoint(), PortKind.CONTROL, Optional.of(NetworkChecks.anyCertificate())), e);
    }
    Optional<Integer> block = listed.stream().filter(one -> one.certificateSha256().equals(certificate)).findFirst().map(one -> Endpoint.parse(one.blockEndpoint().text()).port());
    return NetworkChecks.agent(new NetworkChecks.AgentAddress(region, new AgentPorts(agent.endpoint(), agent.others()), block, certificate), new Proxies(environment));
  }

  /** Most branches are behind NAT. That is a fault only for a machine that imports or reads there. */
  private static List<CheckResult> optional(List<CheckResult> lines) {
    boolean isReached = lines.stream().anyMatch(line -> line.check().equals("port") && line.verdict() == CheckResult.Verdict.OK);
    return isReached ? lines : lines.stream().filter(CheckResult::hasFailed).map(line -> CheckResult.notChecked("port", "needed only to import or read there: " + line.text().text())).toList();
  }
}
