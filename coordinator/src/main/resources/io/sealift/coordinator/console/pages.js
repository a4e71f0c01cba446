// The pages, in the order of the menu. The console opens with the first one that a session can open.
import { Accounts } from './accounts/accounts.js';
import { Audit } from './audit/audit.js';
import { Image } from './images/image.js';
import { RegionImages } from './images/images.js';
import { Job } from './jobs/job.js';
import { Jobs } from './jobs/jobs.js';
import { Keys } from './keys/keys.js';
import { Overview } from './overview/overview.js';
import { Region } from './regions/region.js';
import { Regions } from './regions/regions.js';
import { Snapshots } from './snapshots/snapshots.js';
import { NamePage } from './versions/name.js';
import { Images } from './versions/table.js';

/** `all` shows the list and `one` a single object. A page `under` another one is not in the menu. */
const pages = [
  { id: 'overview', all: Overview },
  { id: 'images', all: Images, one: Image },
  { id: 'versions', one: NamePage, under: 'images' },
  { id: 'copies', all: RegionImages, under: 'images' },
  { id: 'snapshots', all: Snapshots, under: 'images' },
  { id: 'regions', all: Regions, one: Region },
  { id: 'jobs', all: Jobs, one: Job },
  { id: 'keys', all: Keys },
  { id: 'accounts', all: Accounts, roles: ['ADMINISTRATOR'] },
  { id: 'audit', all: Audit, roles: ['ADMINISTRATOR'] },
];

const images = pages.filter(({ id }) => ['images', 'versions', 'copies'].includes(id));
const scoped = { PULL: images, PUSH: [...images, { id: 'jobs', one: Job, under: 'images' }] };

/** The pages that a session can open. */
export const pagesOf = ({ role, scope }) => (scope ? scoped[scope.allow] : pages.filter((page) => !page.roles || page.roles.includes(role)));
