// Uses the console, and saves pictures of it in the current directory. Arguments: the browser, and a sign-in link.
const { chromium } = require('playwright-core');

async function main(executablePath, link) {
  const browser = await chromium.launch({ executablePath });
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, deviceScaleFactor: 2, locale: 'en-GB' });
  page.setDefaultTimeout(180_000);
  const open = async (view) => {
    await page.goto(`${link.split('#')[0]}#/${view}`);
    await page.reload();
  };
  const save = async (name, most = Infinity) => {
    await page.locator('main:not([aria-busy]) :is(tbody, .tile)').first().waitFor();
    await page.mouse.move(0, 0);
    await page.waitForTimeout(1000);
    const bottom = await page
      .locator('main > *, dialog')
      .evaluateAll((parts) => Math.max(...parts.map((part) => part.getBoundingClientRect().bottom)));
    await page.screenshot({ path: `${name}.png`, fullPage: true, clip: { x: 0, y: 0, width: 1280, height: Math.min(most, bottom + 24) } });
  };

  await page.goto(link);
  await page.locator('span.who').waitFor();
  await open('versions/web?version=2');
  await save('versions');

  await open('images');
  await page.locator('[data-id=ci-runner] [aria-haspopup=menu]').first().click();
  await page.getByRole('menuitem', { name: 'Copy', exact: true }).click();
  for (const region of ['east', 'south', 'west']) {
    await page.locator(`[data-target=${region}] input`).check();
    await page.locator(`[data-target=${region}] select`).selectOption({ label: 'prod' });
  }
  await page.waitForTimeout(1000);
  await page.locator('[data-target=west]').getByText('MiB').waitFor();
  await save('copy');
  await page.locator('dialog button.primary').click();
  const job = await page.locator('.said a').getAttribute('href');

  await open(job.slice(2));
  await page.locator('.chart .uplot').waitFor();
  await page.getByText('No data yet').first().waitFor({ state: 'hidden' });
  for (const [name, view] of [['images', 'images'], ['overview', 'overview'], ['job', job.slice(2)]]) {
    await open(view);
    await save(name);
  }
  
  // Thirty sites do not fit on one machine, so this picture shows the examples of the console's tests.
  await page.addInitScript({ path: `${__dirname}/../../testing/system/src/test/resources/console/examples.js` });
  await open('overview?fleet=30&offline');
  await save('regions');
  await browser.close();
}

main(...process.argv.slice(2));
