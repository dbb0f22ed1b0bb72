# An example. See "Upgrading with Ansible" in docs/admin/compatibility.md.
centre:
  hosts:
    centre-1.example.net: {meridian_url: "https://centre-1.example.net:8080"}
    centre-2.example.net: {meridian_url: "https://centre-2.example.net:8080"}
nodes:
  hosts:
    north-1.example.net: {meridian_region: north, meridian_url: "https://192.0.2.11:8090"}
    north-2.example.net: {meridian_region: north, meridian_url: "https://192.0.2.12:8090"}
    north-3.example.net: {meridian_region: north, meridian_url: "https://192.0.2.13:8090"}
    # A region of one node does not serve while that node restarts.
    island-1.example.net: {meridian_region: island, meridian_url: "https://192.0.2.21:8090", meridian_downtime: true}
