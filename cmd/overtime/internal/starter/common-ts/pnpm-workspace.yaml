# For pnpm. In a workspace, move this setting to its root, and delete this file.
allowBuilds:
  esbuild: false # it works without its install script
