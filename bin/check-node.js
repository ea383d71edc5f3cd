// Plain JavaScript in old syntax: this must run on the versions that it rejects.
const [major, minor] = process.versions.node.split('.').map(Number);
if (major < 22 || (major === 22 && minor < 19)) {
  console.error(
    `Restow needs Node.js 22.19 or later (24 is recommended), but this is ${process.versions.node}.`,
  );
  process.exit(1);
}
