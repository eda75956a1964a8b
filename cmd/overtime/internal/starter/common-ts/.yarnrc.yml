# For Yarn. In a workspace, move this setting to its root, and delete this file.
nodeLinker: node-modules
