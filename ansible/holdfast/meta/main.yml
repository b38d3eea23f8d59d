galaxy_info:
  role_name: holdfast
  author: Holdfast maintainers
  description: Installs, sets up, configures and upgrades a Holdfast cluster
  license: GPL-2.0-or-later
  min_ansible_version: "2.14"
dependencies: []
