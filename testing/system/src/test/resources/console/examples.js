// Answers the console's requests with examples: long names, running, failed and finished jobs, and a store that is almost
// full. A page loads this script before its own. With `#empty` in the name of the window, the account has nothing. With
// `thirty` in the address, it has 30 regions. `fleet=N` shows a quiet cluster of N regions instead, and `offline` takes one
// of them away. `role=VIEWER` changes the role.
(() => {
  const MIB = 2 ** 20;
  const GIB = 2 ** 30;
  const MINUTE = 60;
  const HOUR = 60 * MINUTE;
  const DAY = 24 * HOUR;
  const [FRANKFURT, DUBLIN, OSAKA, SINGAPORE, VIRGINIA, ZURICH] = ['eu-frankfurt', 'eu-dublin', 'ap-osaka', 'ap-singapore', 'us-virginia', 'eu-zurich'];
  const ago = (seconds) => new Date(Date.now() - 1000 * seconds).toISOString();
  let number = 7;
  /** An ID of the usual length. Each start of the page gives the same ones. */
  const id = (kind) => kind + '-' + Array.from({ length: 18 }, () => {
    number = (number * 48271) % 2147483647;
    return (number % 32).toString(32);
  }).join('');

  const digest = (prefix) => `${prefix}-${Array.from(id('') + id('') + id('') + id(''), (character) => (character.charCodeAt(0) % 16).toString(16)).join('').slice(1, 65)}`;
  const disk = (size) => ({ snapshotId: id('s'), digest: digest('sld1'), sizeBytes: size * GIB, storedBytes: Math.round(size * GIB * 0.125), addedBytes: Math.round(size * GIB * 0.005) });
  const image = (name, region, age, more) => ({ imageId: id('m'), region, owner: 'platform', sharedWith: [], name, version: 1, status: 'AVAILABLE', progress: 100, keyName: 'default',
    digest: digest('sl1'), disks: [disk(40)], tags: {}, createdAt: ago(age), jobId: id('j'), origin: 'IMPORT', ...more });
  const copy = (source, region, age, more) => image(source.name, region, age, { digest: source.digest, disks: source.disks, version: source.version, origin: 'COPY', sourceRegion: source.region, sourceImageId: source.imageId, ...more });

  const key = (region, name, description, age, more) => ({ keyId: id('key'), name, region, state: 'ENABLED', version: 1, aliases: [], description, createdAt: ago(age), owner: 'platform', ...more });
  const keys = [
    key(FRANKFURT, 'customers', 'Customer data, Europe', 210 * DAY, { version: 3 }),
    key(DUBLIN, 'customers', 'Customer data, Europe', 180 * DAY),
    key(OSAKA, 'accounting', '会計システム用の鍵', 33 * DAY),
    key(SINGAPORE, 'payroll', 'Payroll, replaced by the key of the finance department in spring', 400 * DAY, { state: 'DISABLED' }),
    key(VIRGINIA, 'key-4st4k9d2m7c1x5v8e3n6', '', 90 * DAY, { state: 'PENDING_DELETION', deletionAt: ago(-12 * DAY) }),
    key(FRANKFURT, 'service', 'alias/acs/ecs', 400 * DAY, { owner: undefined }),
    key(FRANKFURT, 'default', 'alias/sealift/default', 400 * DAY, { owner: undefined, version: 4 }),
  ];
  const under = ({ keyId, name }) => ({ keyId, keyName: name });

  const web = image('web-frontend', FRANKFURT, 2 * HOUR, { imageId: 'm-4hbn88qc6qi1ctsnam5u', version: 12, label: 'build 4711', tags: { env: 'production', team: 'web' }, sharedWith: ['partner'],
    holds: [{ holdId: 'h-09xe0lmgzbo90b7rmrf9', diskId: '1765cbd4-32e1-417a-a84d-c81413d0db4e', host: 'kvm1', path: '/var/lib/libvirt/images/web1.qcow2', createdAt: ago(HOUR) }] });
  const database = image('postgres-16-primary', FRANKFURT, DAY, { disks: [disk(120), disk(350), disk(350)], ...under(keys[0]) });
  const accounting = image('会計システム-本番-2026年12月', OSAKA, 3 * DAY, { disks: [disk(120)], ...under(keys[2]) });
  const windows = image('windows-server-2025-datacenter-hardened-baseline-with-monitoring-agent-and-antivirus_2026.12.18', VIRGINIA, 9 * DAY, { disks: [disk(127)] });
  const runner = image('ci-runner-ubuntu-24.04', DUBLIN, 5 * HOUR, { disks: [disk(16)] });
  const node = image('k8s-node-1.34', FRANKFURT, 4 * DAY, { disks: [disk(24)] });
  const running = [[DUBLIN, 71], [OSAKA, 48], [SINGAPORE, 12], [VIRGINIA, 83]].map(([region, progress]) => copy(web, region, 4 * MINUTE, { status: 'CREATING', progress }));
  const images = [
    ...running, web, runner, database,
    copy(database, DUBLIN, 20 * HOUR, { ...under(keys[1]) }),
    copy(database, SINGAPORE, 47 * MINUTE, { status: 'CREATE_FAILED', progress: 34, ...under(keys[3]) }),
    accounting, copy(accounting, SINGAPORE, 2 * DAY, { keyId: 'alias/acs/ecs', keyName: 'service' }), node, windows,
    image('mail-gateway', VIRGINIA, 60 * DAY, { status: 'UNREACHABLE', statusReason: 'the storage of region us-virginia is missing' }),
    image('payroll', SINGAPORE, 70 * DAY, { status: 'KEY_DISABLED', statusReason: 'its key is disabled', ...under(keys[3]) }),
    image('wiki', OSAKA, 80 * DAY, { status: 'KEY_MISSING', statusReason: 'the key ring of region ap-osaka is outdated and lacks its key' }),
    image('build-server', DUBLIN, 90 * DAY, { imageId: 'm-7dq2v5k8c1x4n6s9t3ga', status: 'DAMAGED', statusReason: 'block 17 of segment 3 was altered' }),
    image('build-cache', DUBLIN, 120 * DAY, { status: 'LOST', statusReason: 'the region has lost its data or its key' }),
  ];
  const shared = { ...image('hardened-base', FRANKFURT, 6 * DAY, { owner: 'security-team' }), origin: undefined, jobId: undefined };
  const snapshots = [
    { ...disk(820), region: FRANKFURT, name: 'before-the-upgrade-of-the-database', status: 'AVAILABLE', ...under(keys[0]), imageIds: [], jobId: id('j'), createdAt: ago(40 * DAY), retentionDays: 30 },
    ...images.flatMap(({ disks, region, name, keyName, keyId, imageId, jobId, createdAt, sourceRegion }) => disks.map((each) => ({ ...each, region, name, status: 'AVAILABLE', keyName, keyId, imageIds: [imageId], jobId, createdAt, sourceRegion }))),
  ];

  const target = (region, state, progress, size, more) => ({ region, imageId: id('m'), snapshotIds: [id('s')], keyName: 'default', state, progress, bytesTotal: size * GIB, bytesDone: (size * GIB * progress) / 100, attempts: 1,
    disks: [{ snapshotId: id('s'), bytesTotal: size * GIB, bytesDone: (size * GIB * progress) / 100 }], ...more });
  const job = (source, state, age, targets, more) => ({ jobId: id('j'), account: 'platform', kind: 'COPY', state, name: source.name, version: source.version, sourceRegion: source.region, sourceImageId: source.imageId, priority: 5, createdAt: ago(age), targets, ...more });
  const ADVICE = {
    KEY_SERVICE_UNAVAILABLE: "The copy continues by itself when the region's key service answers again.",
    KEY_DISABLED: 'Enable the key, then retry this target.',
    NO_SPACE: 'Delete images that are no longer needed in the target region, or add space, then retry this target.',
  };
  const reason = (code, message, remedy) => ({ code, message, advice: ADVICE[code], remedy });
  const moving = (i, rate, seconds) => target(running[i].region, 'CREATING', running[i].progress, 12.4, { imageId: running[i].imageId, bytesPerSecond: rate * MIB, etaSeconds: seconds });
  const jobs = [
    job(web, 'RUNNING', 4 * MINUTE, [moving(0, 118, 31), moving(1, 64, 103),
      { ...moving(2, 0), waitingReason: reason('KEY_SERVICE_UNAVAILABLE', 'the key service has not answered for 38 s') }, moving(3, 142, 15), target(ZURICH, 'WAITING', 0, 12.4, { queuePlace: 2 })], { jobId: 'j-fah29t0k3mvq7c1s8e4d' }),
    job(database, 'RUNNING', 38 * MINUTE, [target(VIRGINIA, 'CREATING', 27, 254, { bytesPerSecond: 96 * MIB, etaSeconds: 1980 }), target(OSAKA, 'PAUSED', 61, 254),
      target(ZURICH, 'CREATE_FAILED', 2, 254, { failure: reason('KEY_DISABLED', 'the key is disabled') })], { maxBytesPerSecond: 100 * MIB }),
    job(database, 'PARTIALLY_SUCCEEDED', 2 * HOUR, [target(DUBLIN, 'AVAILABLE', 100, 254, { bytesTransferred: 11 * GIB, keyName: 'customers' }),
      target(SINGAPORE, 'CREATE_FAILED', 34, 254, { failure: reason('NO_SPACE', 'the store has 41.2 GiB free, and the copy needs 168 GiB',
        { purpose: 'to retry', command: 'job retry', arguments: ['j-0f5k2m8t4q6s1c3e7d9a', '--region', SINGAPORE] }) })], { jobId: 'j-0f5k2m8t4q6s1c3e7d9a', finishedAt: ago(47 * MINUTE) }),
    job(accounting, 'FAILED', 26 * HOUR, [target(VIRGINIA, 'CREATE_FAILED', 3, 37, { attempts: 2, failure: reason('KEY_DISABLED', 'the key is disabled') })], { finishedAt: ago(25 * HOUR) }),
    job(node, 'SUCCEEDED', 4 * DAY, [DUBLIN, OSAKA, SINGAPORE, VIRGINIA].map((region) => target(region, 'AVAILABLE', 100, 7, { bytesTransferred: 0.3 * GIB })), { finishedAt: ago(4 * DAY) }),
    job(runner, 'SUCCEEDED', 5 * HOUR, [target(DUBLIN, 'AVAILABLE', 100, 5)], { kind: 'IMPORT', sourceRegion: undefined, sourceImageId: undefined, finishedAt: ago(5 * HOUR) }),
    job(windows, 'CANCELLED', 9 * DAY, [target(FRANKFURT, 'CANCELLED', 55, 44)], { finishedAt: ago(9 * DAY) }),
  ];
  const rates = (rate, shift) => Array.from({ length: 44 }, (each, i) => Math.round(5 * MIB * rate * Math.min(1, i / 4) * (1 + 0.16 * Math.sin(i / 3 + shift) + 0.09 * Math.sin(1.7 * i + 3 * shift))));
  const shopJobs = Array.from({ length: 30 }, (any, i) => job({ name: 'pos', version: 7, region: FRANKFURT }, i < 2 ? 'RUNNING' : 'SUCCEEDED', 2 * MINUTE,
    [target(`shop-${i + 1}`, i < 2 ? 'CREATING' : 'AVAILABLE', i < 2 ? 40 : 100, 2, { bytesTransferred: 0.1 * GIB })]));
  const group = { jobs: 30, openJobs: 2, regions: 30, available: 28, progress: 96, bytesPerSecond: 4 * MIB, bytesTotal: 60 * GIB, bytesTransferred: 3 * GIB };
  const merged = [{ ...shopJobs[0], targets: shopJobs.slice(0, 2).flatMap(({ targets }) => targets), group },
    { ...shopJobs[2], version: 6, targets: [], group: { ...group, openJobs: 0, available: 30, progress: 100 } }];
  const listedJobs = (query) => (query.get('version') ? shopJobs : [...(isThirty() && query.get('byVersion') ? merged : []), ...jobs]);
  const timeline = ({ jobId, targets }) => ({ jobId, targets: targets.map(({ region, state, failure }, i) => ({
    region,
    states: [{ state: 'WAITING', at: ago(240) }, ...(state === 'WAITING' ? [] : [{ state: 'PREFLIGHT', at: ago(238) }, { state: 'CREATING', at: ago(236) }, { state, at: ago(9), code: failure && failure.code }])],
    times: { keyServiceMillis: 400, turnMillis: 9000, limitMillis: 0, sourceMillis: 31000, networkMillis: 88000, compareMillis: 14000, openMillis: 12000, sealMillis: 16000, writeMillis: 27000, syncMillis: 9000 },
    rates: state === 'WAITING' ? undefined : { since: ago(220), stepSeconds: 5, bytes: rates([118, 64, 40, 142, 90][i], i) },
  })) });

  const program = { version: '1.2.0', date: '2028-03-01', age: 'SAME' };
  const oldProgram = { version: '0.1.0', date: '2027-01-01', age: 'TOO_OLD' };
  const region = (name, agents, free, total, busy, rate) => ({ region: name, agents, program: agents > 0 ? program : oldProgram, storeFreeBytes: free * GIB, storeTotalBytes: total * GIB, ...(agents > 0 && { storeUsedBytes: Math.round((total - free) * GIB * 0.9) }), storeMissing: false, storeUnknown: false, damagedSnapshots: 0,
    keyRing: { [OSAKA]: 'OUTDATED', [ZURICH]: 'MISSING' }[name] ?? 'IN_ORDER', keyRingProblem: name === ZURICH ? 'add its keys.vault settings' : undefined,
    lostImages: name === DUBLIN ? 1 : 0, brokenImages: images.filter((each) => each.region === name && ['LOST', 'DAMAGED'].includes(each.status)),
    scrub: { everySeconds: agents ? 30 * 86400 : 0, bytesPerSecond: 50 * MIB, running: agents === 1, lastEndedAt: ago(9 * 86400), nextAt: agents ? ago(-20 * 86400) : undefined, uncheckedSnapshots: agents === 3 ? 2 : 0 },
    calendar: { zone: 'Asia/Tokyo', windows: name === OSAKA ? [{ hours: 'mon-fri 08:00-18:00', bytesPerSecond: 2 * MIB }] : [] }, via: name === SINGAPORE ? OSAKA : undefined,
    sendLimit: name === OSAKA ? { bytesPerSecond: 2 * MIB, calendar: { zone: 'Asia/Tokyo', maxBytesPerSecond: 2 * MIB, windows: [{ hours: 'sun', bytesPerSecond: 0 }] } } : undefined,
    store: agents ? { kind: name === VIRGINIA ? 'S3' : 'DIRECTORY', location: name === VIRGINIA ? 's3://images/virginia' : '/var/lib/sealift/store' } : undefined,
    keyProtection: name === VIRGINIA ? { kind: 'VAULT', problem: 'Vault is sealed', unprotectedImages: 1, unprotectedSnapshots: 2, examples: [{ imageId: 'm-1', name: 'web:3', owner: 'admin' }] }
      : agents ? { kind: agents === 3 ? 'CREDENTIAL' : 'PASSWORD_FILE', unprotectedImages: 0, unprotectedSnapshots: 0, examples: [] } : undefined,
    lastSeenAt: ago(agents ? 5 : 3 * HOUR),
    running: busy, waiting: agents ? 0 : 1, bytesPerSecond: rate * MIB });
  const regions = [region(FRANKFURT, 3, 5120, 12288, 0, 0), region(DUBLIN, 2, 1022.02, 1023, 1, 118), region(OSAKA, 2, 3800, 8192, 1, 64), region(SINGAPORE, 1, 41.2, 4096, 1, 0), region(VIRGINIA, 2, 2 ** 20, 2 ** 20, 2, 238), region(ZURICH, 0, 0, 0, 0, 0)];
  const shops = Array.from({ length: 24 }, (each, i) => region(`site-${i + 10}`, i === 7 ? 0 : 1, i === 7 ? 0 : 40 + 37 * (i % 9), i === 7 ? 0 : 480, 0, 0))
    .map((each, i) => ({ ...each, via: i % 6 === 0 ? FRANKFURT : undefined, limitBytesPerSecond: [0, 2 * MIB][i % 11 - 3] }));
  const isThirty = () => location.hash.includes('thirty');
  const agents = regions.flatMap((each) => Array.from({ length: each.agents }, (agent, i) => ({ agentId: `${each.region}-${i + 1}`, region: each.region, program, blockEndpoint: `10.4.${i}.17:7420`, slots: 8, freeSlots: 8 - 2 * each.running,
    sealEngine: 'AES-GCM', sealBytesPerSecond: 4200 * MIB, at: ago(2 + 500 * i), alive: i === 0 })));
  const account = (accountId, role, age, enabled) => ({ accountId, role, createdAt: ago(age), accessKeys: enabled.map((each) => ({ accessKeyId: id('a').slice(2).toUpperCase(), enabled: true, ...each })) });
  const host = (description, more) => ({ description, scope: { allow: 'PULL', regions: [FRANKFURT], images: ['web'] }, ...more });
  const accounts = [account('platform', 'ADMINISTRATOR', 400 * DAY, [{ lastUsedAt: ago(60) }, { enabled: false }]), account('ci-pipeline', 'OPERATOR', 90 * DAY, [
    { description: 'GitLab', scope: { allow: 'PUSH', regions: [], images: [] }, expiresAt: ago(-80 * DAY), lastUsedAt: ago(2 * DAY) }, { description: 'Orders', kafka: true, scope: { allow: 'COPY', regions: [FRANKFURT], images: ['web'] }, lastUsedAt: ago(DAY) }, host('pve1', { lastUsedAt: ago(60) }), host('pve2', { expiresAt: ago(DAY), lastUsedAt: ago(3 * DAY) }),
  ]), account('auditors-of-the-parent-company', 'VIEWER', 8 * DAY, [{}])];
  const record = (age, action, activity, outcome, more) => ({ id: id('r'), time: ago(age), recordedBy: 'coordinator-1', who: { account: 'platform', address: '10.4.0.17' }, what: { action, activity, regions: [FRANKFURT], resources: [web.imageId] }, outcome, ...more });
  const records = [record(240, 'POST /v1/jobs', 'Copy an image', 'ACCEPTED'), record(540, 'POST /v1/sessions', 'Sign in to the console', 'DENIED', { code: 'UNAUTHENTICATED', count: 14, who: { address: '185.220.101.4' } }), record(9000, `DELETE /v1/images/${database.imageId}`, 'Delete an image', 'FAILED', { code: 'CONFLICT' })];

  const restore = {
    restoredAt: new Date().toISOString(),
    confirmed: false,
    suspendedRegions: ['eu-dublin'],
    webhooks: [{ webhookId: 'wh-1', origin: 'https://hooks.slack.com' }],
    recovered: [{ kind: 'version', name: 'platform/web-frontend:13', provedBy: 'eu-dublin' }],
    doubtful: ['wh-1', 'region:eu-dublin', 'ak-7dq2m4x9c1t5v8e3n6fh', 'platform/web-frontend'],
    regions: [{ region: 'ap-osaka', compared: false, operation: { state: 'RUNNING' } }, { region: 'eu-dublin', compared: true }, { region: 'eu-zurich', compared: false }],
    accessKeys: [{ accessKeyId: 'ak-7dq2m4x9c1t5v8e3n6fh', accountId: 'ci', role: 'OPERATOR', description: 'pve1', scope: { allow: 'PULL', regions: [FRANKFURT], images: ['web'] } }, { accessKeyId: 'ak-3k9s5w1b7r2y6g4j8p0z', accountId: 'platform', role: 'ADMINISTRATOR' }],
    shares: [{ share: 'm-1:contractor', name: 'web-frontend', region: 'eu-dublin', owner: 'platform', sharedWith: 'contractor' }],
    returned: [{ owner: 'platform', name: 'web-frontend', versions: [12, 9], unreleased: [] }, { owner: 'platform', name: 'database', versions: [4], unreleased: [4] }],
    keyDeletions: [{ keyId: 'key-5t1c8v3e6n9fh2m4x7dq', region: 'eu-dublin' }],
    rules: [{ owner: 'platform', name: 'web-frontend', latest: 11, waiting: [12], keep: 2, expiring: [9, 10] }],
  };
  const suspended = { confirmed: true, regions: [], accessKeys: restore.accessKeys, shares: [], suspendedRegions: [], rules: [], doubtful: restore.accessKeys.map(({ accessKeyId }) => accessKeyId) };

  const sum = (disks, field) => disks.reduce((all, each) => all + each[field], 0);
  const held = ({ region: name, disks, status, imageId, jobId, progress, keyName, statusReason, origin }) => ({ region: name, state: status, imageId, jobId, progress, keyName, reason: statusReason,
    ...(status === 'AVAILABLE' && { storedBytes: sum(disks, 'storedBytes'), addedBytes: sum(disks, 'addedBytes'), bytesTotal: 12.4 * GIB, bytesTransferred: (origin === 'COPY' ? 0.52 : 0.61) * GIB }) });
  const version = (n, age, copies, more) => ({ version: n, state: 'RELEASED', latest: false, pinned: false, createdAt: ago(age), digest: digest('sl1'), sizeBytes: 40 * GIB, waitsFor: [], needsUser: false, regions: copies,
    rollbackObstacles: copies.filter(({ state }) => state === 'KEY_DISABLED').map((each) => each.region), ...more });
  const single = (first) => ({ name: first.name, owner: first.owner, latest: 1, versionCount: 1, shares: [],
    versions: [version(1, 0, [...images, shared].filter(({ name }) => name === first.name).map(held), { latest: true, createdAt: first.createdAt, digest: first.digest, sizeBytes: sum(first.disks, 'sizeBytes') })] });
  const missing = (name) => ({ region: name, state: 'MISSING', progress: 0, reason: 'the region is offline' });
  function replicated() {
    const further = isThirty() ? shops.map((each) => each.region) : [];
    const complete = [OSAKA, SINGAPORE, DUBLIN, FRANKFURT, VIRGINIA, ...further];
    const everywhere = (names) => names.map((name) => held({ ...web, region: name, origin: 'COPY' }));
    // The state of the older versions in Osaka.
    const osaka = /osaka=(\w+)/.exec(location.hash)?.[1] || 'AVAILABLE';
    const older = (names) => everywhere(names).map((each) => (each.region === OSAKA ? { ...each, state: osaka } : each));
    const ruled = [...complete, ZURICH].sort().map((name) => ({ region: name, keyName: 'default', optional: name === ZURICH, versionsBehind: { [ZURICH]: 2, 'site-17': 1 }[name] ?? running.filter((each) => each.region === name).length, ...(name === DUBLIN && under(keys[1])) }));
    const host = (name, where, more) => ({ host: name, region: where, entry: 'web-frontend-proxmox', state: 'CURRENT', version: 11, program, reportedAt: ago(20 * 60), ...more });
    const hosts = [...complete.map((name) => host('pve1', name)), host('pve1', ZURICH, { state: 'UNKNOWN', version: 9, reportedAt: ago(3 * HOUR) }), host('pve3', DUBLIN, { state: 'SILENT', version: 9, program: oldProgram, reportedAt: ago(9 * DAY) }),
      host('pve2', FRANKFURT, { state: 'BEHIND', version: 9, error: 'qm set has failed with exit code 255: lvcreate: not enough free space in thin pool pve/data' })];
    return { name: web.name, owner: 'platform', hosts, latest: 11, versionCount: 6, shares: [{ account: 'partner' }, { account: 'qa', version: 11 }], rule: { allRegions: false, regions: ruled, keep: 2, graceSeconds: DAY, manual: false, held: false }, versions: [
      version(12, 2 * HOUR, [...[web, ...running].map(held), ...everywhere(further), missing(ZURICH)], { state: 'CANDIDATE', label: web.label, digest: web.digest, waitsFor: running.map((each) => each.region) }),
      version(11, 7 * DAY, [...everywhere(complete), missing(ZURICH)], { latest: true, label: 'build 4630' }),
      version(10, 14 * DAY, everywhere(complete), { state: 'WITHDRAWN', label: 'build 4588', deleteAt: ago(-5 * HOUR) }),
      version(9, 21 * DAY, older([...complete, ZURICH]), { label: 'build 4502' }),
      version(8, 28 * DAY, everywhere([FRANKFURT]), { state: 'SKIPPED', deleteAt: ago(60) }),
      version(3, 200 * DAY, older([...complete, ZURICH]), { pinned: true, label: 'the last one with the old kernel' }),
    ] };
  }
  const overseen = () => ({ ...replicated(), owner: 'images', name: 'pos' });
  const names = (query) => (query.get('owner') === 'others' ? [single(shared)] : query.has('account') ? [overseen()] : [replicated(), ...(/thirty|regions/.test(location.hash) ? [overseen()] : []), ...images.filter((each) => each.origin === 'IMPORT' && each !== web).map(single)])
    .filter(({ name }) => name.includes(query.get('search') || '') && name === (query.get('name') || name))
    .map((named) => ({ ...named, versions: named.versions.slice(0, query.get('versions') || undefined) }));

  const remedy = (purpose, command, ...values) => ({ purpose, command, arguments: values });
  const problem = (code, name, age, message, more) => ({ code, subject: name, region: name, severity: 'NEEDS_PERSON', since: ago(age), message, ...more });
  const OFFLINE = "If only the link is down, its hosts still read. Otherwise run 'sealift doctor' on its machine.";
  const problems = [
    problem('NO_AGENT', ZURICH, 3 * HOUR, `${ZURICH} is offline`, { detail: OFFLINE, remedy: remedy('to see its last checks and log', 'region logs', ZURICH) }),
    problem('KEY_RING_OUTDATED', OSAKA, 2 * DAY, `The key ring of ${OSAKA} lacks keys`,
      { detail: "Put the newest one back, and start the region's agents.", remedy: remedy('to bring it back', 'region add', OSAKA, '--recovery-key', 'KEYFILE') }),
    problem('IMAGES_LOST', DUBLIN, DAY, `build-cache:1 is lost in ${DUBLIN}`,
      { subject: 'platform/' + DUBLIN, remedy: remedy('delete each, or repair it', 'image repair', 'build-cache:1', '--region', DUBLIN) }),
    problem('SOURCE_FAULTY', VIRGINIA, HOUR, `${VIRGINIA} sends wrong bytes of web-frontend:9`,
      { subject: 'platform/' + VIRGINIA, remedy: remedy('remove the region if you do not trust it; otherwise check each image and use it again', 'image verify', 'web-frontend:9', '--region', VIRGINIA) }),
    problem('RULE_STUCK', undefined, 20 * MINUTE, `The rule cannot bring web-frontend:12 to ${DUBLIN}`,
      { detail: "Key customer's is disabled.", subject: 'platform/web-frontend', image: web.name, remedy: remedy('give the rule another key, or enable this one', 'key enable', "customer's", '--region', DUBLIN) }),
    problem('RELEASE_BLOCKED', undefined, 2 * HOUR, `web-frontend:12 waits for ${SINGAPORE}`,
      { detail: `Its copy failed at ${ago(HOUR)}.`, subject: 'platform/web-frontend', image: web.name, remedy: remedy('to release it now', 'image release', 'web-frontend:12', '--force') }),
    problem('STORE_NEARLY_FULL', SINGAPORE, 5 * DAY, `The store of ${SINGAPORE} is almost full`, { detail: '1 % is free. Delete old images or add space.', severity: 'WARNING' }),
    problem('RECOVERY_KEY_UNCHECKED', undefined, 9 * DAY, 'The recovery key is unchecked',
      { detail: 'Without it, no backup opens.', subject: 'cluster', severity: 'WARNING', remedy: remedy('to check your copy', 'backup check', '--recovery-key', 'KEYFILE') }),
  ];

  const option = (name) => new URLSearchParams(location.hash.split('?')[1]).get(name);
  /** The lists of a cluster in which nothing is wrong, unless the shop is offline. */
  function fleet() {
    const sites = ['north', 'south', 'shop', ...Array.from({ length: option('fleet') - 3 }, (each, i) => `shop-${i + 2}`)];
    const isAway = (name) => name === 'shop' && option('offline') !== null;
    const named = (owner, name, newest, waits) => {
      const latest = waits ? newest - 1 : newest;
      const lacks = (site, n) => isAway(site) && n > latest;
      return { owner, name, latest, versionCount: 2, shares: [],
        rule: { allRegions: true, regions: sites.map((site) => ({ region: site, keyName: 'default', versionsBehind: Number(lacks(site, newest)) })), maxWaitSeconds: DAY },
        hosts: sites.map((site) => ({ host: 'pve-' + site, region: site, entry: name + '-proxmox', state: isAway(site) ? 'UNKNOWN' : 'CURRENT', version: latest, reportedAt: ago(41 * MINUTE) })),
        versions: [newest, newest - 1].map((n, i) => version(n, 30 * MINUTE + 7 * DAY * i, sites.map((site) => (lacks(site, n) ? missing(site) : held({ ...web, region: site }))),
          { latest: n === latest, ...(n > latest && { state: 'CANDIDATE', waitsFor: ['shop'] }) })) };
    };
    const offline = problem('NO_AGENT', 'shop', 40 * MINUTE, 'shop is offline', { detail: OFFLINE, remedy: remedy('to see its last checks and log', 'region logs', 'shop'), consequences: [
      { code: 'RELEASE_BLOCKED', subject: 'ci/web', image: 'ci/web', message: 'ci/web:3 waits for it', until: ago(40 * MINUTE - DAY), remedy: remedy('to release it now', 'image release', 'web:3', '--force', '--account', 'ci') }] });
    return {
      '/v1/regions': { program, regions: sites.map((site, i) => (isAway(site) ? region(site, 0, 0, 0, 0, 0) : region(site, 1, 380 - 37 * (i % 7), 480, 0, 0))) },
      '/v1/names': list('names', [named('ci', 'web', 3, isAway('shop')), named('platform', 'router', 14, false)]),
      '/v1/problems': list('problems', isAway('shop') ? [offline] : []),
      '/v1/jobs': list('jobs', []),
      '/v1/operations': list('operations', []),
    };
  }

  const isEmpty = window.name === '#empty';
  const list = (name, all) => (isEmpty ? { [name]: [], total: 0 } : { [name]: all, total: all.length });
  const checked = ({ region: name }, i) => ({ region: name, bytes: 12.4 * GIB, queuePlace: 0, route: [FRANKFURT, name], keyName: 'default', estimatedSeconds: 60 + 40 * i, ...(i === 0 && { estimatedTransferBytes: 0.8 * GIB, estimatedFullSeconds: 900 }), storeFreeBytes: regions.find((each) => each.region === name && each.agents > 0)?.storeFreeBytes, keyCheck: 'WORKS' });
  const lists = {
    '/v1/sessions/current': () => ({ accountId: 'platform', role: option('role') || 'ADMINISTRATOR' }),
    '/v1/resource-groups': () => ({ resourceGroups: [{ resourceGroupId: 'rg-1', name: 'production' }] }),
    '/v1/regions': () => ({ regions: isThirty() ? [...regions, ...shops] : regions, maxTargets: 5, program }),
    '/v1/problems': () => list('problems', problems),
    '/v1/names': (query) => list('names', names(query)),
    '/v1/names/replicate': (query, { keep }) => ({ after: { ...replicated(), ...(!keep && { rule: { ...replicated().rule, keep, versionCost: { regionCount: 4, storedBytes: 2 ** 31, backupBytes: 1040, memoryBytes: 20480 } } }) }, copies: [{ version: 11, region: ZURICH }], deletions: keep === 1 ? [10, 9, 8] : [10, 8] }),
    '/v1/names/hosts/remove': () => ({}),
    '/v1/lookup': (query) => {
      const found = images.find(({ imageId }) => imageId === query.get('image')) || web;
      return { image: found, copies: images.filter(({ name }) => name === found.name) };
    },
    '/v1/restore': () => (location.hash.includes('restored') ? restore : location.hash.includes('suspended') ? suspended : { confirmed: true }),
    '/v1/restore/confirm': () => ({}),
    '/v1/usage': () => ({ usage: [{ accountId: 'ci', region: ZURICH, storedBytes: 470 * 2 ** 30, quotaBytes: 500 * 2 ** 30 },
      { accountId: 'platform', region: SINGAPORE, storedBytes: 310 * 2 ** 30, quotaBytes: 2 ** 40 }, { accountId: 'platform', region: ZURICH, storedBytes: 120 * 2 ** 30 }] }),
    '/v1/links': () => ({ links: [...[DUBLIN, OSAKA, VIRGINIA].map((name, i) => ({ source: FRANKFURT, target: name, state: 'OPEN', roundTripMicros: 24000 * (1 + 3 * i), bytesPerSecond: (118 - 30 * i) * MIB })),
      ...shops.map((each, i) => ({ source: FRANKFURT, target: each.region, state: 'OPEN', roundTripMicros: 9000 + 2300 * i, bytesPerSecond: 2 * MIB })),
      { source: VIRGINIA, target: FRANKFURT, state: 'CLOSED', address: 'virginia.example:7420', problem: 'no answer' }] }),
    '/v1/backups': () => ({ running: false, machines: [{ state: 'SAFE', lastAt: ago(1500), keptAt: [DUBLIN, OSAKA, SINGAPORE, VIRGINIA] },
      ...regions.map((each) => ({ region: each.region, keptAt: ['head office'],
        ...(each.agents ? { state: 'SAFE', lastAt: ago(2 * HOUR) } : { state: 'OUTDATED', lastAt: ago(4 * HOUR), reason: 'the last changes are not saved yet, and the site is offline' }) }))] }),
    '/v1/certificates': () => ({ hasAuthority: true, certificates: [] }),
    '/v1/operations': () => list('operations', [{ operationId: 'j-1', kind: 'VERIFICATION', subject: 'web-frontend:9', cancellable: true }, { operationId: 'j-2', kind: 'KEY_ROTATE', subject: 'prod', cancellable: false }]
      .map((each) => ({ ...each, state: 'RUNNING', region: ZURICH, createdAt: ago(HOUR), waitingReason: `region ${ZURICH} is offline` }))),
    '/v1/agents': () => ({ agents }),
    '/v1/webhooks': () => list('webhooks', [{ webhookId: 'wh-1', origin: 'https://hooks.slack.com', format: 'SLACK', pendingEvents: 0 }, { webhookId: 'wh-2', origin: 'https://chat.example.com:8065', pendingEvents: 3, failure: 'HTTP status 404' }]),
    '/v1/accounts': () => ({ accounts }),
    '/v1/keys': () => list('keys', keys),
    '/v1/audit': () => list('records', records),
    '/v1/snapshots': () => list('snapshots', snapshots),
    '/v1/jobs': (query, body) => (body ? { jobId: jobs[0].jobId, targets: body.targets.map(checked) } : list('jobs', listedJobs(query).filter(({ state }) => !query.get('state') || state === query.get('state')))),
    '/v1/images': (query) => list('images', query.get('owner') === 'others' ? [shared] : images.filter(({ name, sourceImageId }) => name.includes(query.get('search') || '') && (!query.get('sourceImageId') || sourceImageId === query.get('sourceImageId')))),
  };

  const logsOf = (name) => ({ region: name, waiting: false, agents: [{ agentId: `agent-${name}-1`, online: name !== ZURICH, answered: false, at: ago(3 * HOUR),
    checks: [{ check: 'disk', verdict: 'FAILED', text: '"cannot write to /var/lib/sealift/store: Read-only file system"', remedy: '"look for disk errors with dmesg, repair the file system, and mount it for writing"' },
      { check: 'clock', verdict: 'NOT_CHECKED', text: '"the head office\'s time is not known"' }, { check: 'port', verdict: 'OK', text: '"Kafka at frankfurt.example:9092 answers"' }],
    absences: [{ cause: 'POWER_LOST', from: ago(9 * HOUR), until: ago(8 * HOUR), reason: 'the machine restarted without a clean stop, as after a power cut' }],
    log: [`"${ago(8 * HOUR)} INFO region agent ready region=${name}"`, `"${ago(3 * HOUR)} WARN attempt failed reason=Read-only file system"`] }] });

  function answer({ pathname, searchParams }, body) {
    const ofFleet = option('fleet') && fleet()[pathname];
    if (ofFleet) return ofFleet;
    if (pathname in lists) return lists[pathname](searchParams, body);
    const [, , kind, name, part] = pathname.split('/');
    if (kind === 'region-settings' || kind === 'versions') return {};
    if (part === 'logs') return logsOf(name);
    if (part === 'repair') return { jobIds: [jobs[0].jobId] };
    if (kind === 'images') return [...images, shared].find(({ imageId }) => imageId === name);
    const found = jobs.find(({ jobId }) => jobId === name);
    return found && part === 'timeline' ? timeline(found) : found;
  }

  const effect = (kind, text) => ({ kind, subject: web.name, text });
  /** The coordinator's answer to the dry run of a request without a plan. */
  function dryRun({ pathname }, method, body) {
    if (pathname === '/v1/versions/rollback' && location.hash.includes('osaka=KEY_DISABLED') && !body.force) {
      const text = `web-frontend:11 has no earlier version that is complete in ${OSAKA}`;
      return new Response(JSON.stringify({ code: 'CONFLICT', text, message: text, remedy: remedy('to withdraw it anyway', 'image withdraw', 'web-frontend:11', '--force') }), { status: 409 });
    }
    const consequences = pathname === '/v1/versions/rollback' ? [effect('LATEST_CHANGES', 'web-frontend:9 becomes the latest version in place of web-frontend:11')]
      : method === 'DELETE' ? [effect('LAST_COPY_GOES', `web-frontend:12 loses its last copy, in ${FRANKFURT}`), effect('RIGHT_ENDS', 'account partner loses its share of platform/web-frontend:12')] : [];
    return new Response(JSON.stringify({ consequences, consequencesDigest: '0'.repeat(16) }));
  }

  // The bodies of the requests that change something.
  window.sent = [];
  // The addresses of all requests.
  window.asked = new Set();
  const fetched = window.fetch;
  window.fetch = async (path, options = {}) => {
    const address = new URL(path, location);
    if (!address.pathname.startsWith('/v1/')) return fetched(path, options);
    // The events of a job never end, and nothing changes.
    if (address.pathname.endsWith('/events')) return new Response(new ReadableStream());
    window.asked.add(path);
    const body = options.body && JSON.parse(options.body);
    if (address.searchParams.has('dryRun')) return dryRun(address, options.method, body);
    if (body && !body.dryRun) window.sent.push(body);
    const found = answer(address, body);
    return new Response(JSON.stringify(found || { code: 'NOT_FOUND', message: '' }), { status: found ? 200 : 404 });
  };
  sessionStorage.setItem('sealift-page-secret', 'example');
})();
