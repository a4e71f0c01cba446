// The requests for a copy: one for each source.
import { tagsOf } from '../images/tags.js';

/** The choice of a region's service key. With an empty choice, the coordinator chooses. */
export const SERVICE = 'service';

/** Transfers all blocks, also those of an older version. */
export const FULL = 'full';

/** Whether a copy can use the same kind of key. A copy within its region needs another one. */
export const mayKeepKey = (source, region) => source.isShared || source.region !== region;

/** The key that is chosen for a region. */
export const keyFor = (sources, wish, region) => wish.keys[region] ?? (sources.some((source) => mayKeepKey(source, region)) ? '' : SERVICE);

/** The fields of a request that name the chosen key. */
const keyFields = (key) => ({ ...(key && { encrypt: true }), ...(key && key !== SERVICE && { keyId: key }) });

function targetIn(region, key, wish, name) {
  const tags = tagsOf(wish.tags);
  return {
    region,
    ...keyFields(key),
    ...(name && { name }),
    ...(wish.description.trim() && { description: wish.description.trim() }),
    ...(wish.group && { resourceGroup: wish.group }),
    ...(Object.keys(tags).length && { tags }),
    ...(wish.days && { retentionDays: Number(wish.days) }),
    ...(wish.transfer !== FULL && wish.base[region] && { baseId: wish.base[region] }),
  };
}

/**
 * An image that is already in a region is not copied there, unless with another key. A request names an image's copy
 * only if the user has typed a name, because the coordinator takes a name as the wish to add a version to it.
 */
export function requestsFor(sources, wish) {
  // One source is enough for a version that is selected in several regions.
  const isRepeated = (source, i) => sources.slice(0, i).some(({ owner, name, version }) => owner === source.owner && name === source.name && version === source.version);
  return sources.filter((source, i) => !isRepeated(source, i)).map((source) => ({
    region: source.region,
    ...(source.imageId ? { imageId: source.imageId } : { snapshotId: source.snapshotId }),
    ...(wish.transfer && { transfer: wish.transfer }),
    targets: wish.regions
      .map((region) => ({ region, key: keyFor(sources, wish, region) }))
      .filter(({ region, key }) => key || mayKeepKey(source, region))
      .map(({ region, key }) => targetIn(region, key, wish, wish.name.trim() || (!source.imageId && source.name))),
  })).filter(({ targets }) => targets.length > 0);
}
